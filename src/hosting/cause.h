#pragma once
// Why a pipeline or a node is not healthy. Callers branch on the code; the message may change in any release.
#include <array>
#include <cstdint>
#include <string>
#include <string_view>

namespace varpulis::hosting {

/// Documented in docs/reference/codes.md. Nodes exchange the position, so new codes go last.
inline constexpr auto cause_codes = std::to_array<std::string_view>(
    {// Of pipelines.
     "error", "crashed", "disk_full", "pipeline_memory_limit", "tenant_memory_limit", "server_memory_limit",
     "out_of_memory", "sink_slow", "sink_unreachable", "source_unreachable", "busy", "backlog", "no_worker",
     "local_files",
     // Of nodes, and so of their pipelines.
     "worker_silent", "worker_unreachable", "worker_relayed", "worker_draining", "worker_not_reported",
     "worker_low_resources", "worker_full", "worker_outdated", "jetstream_unavailable", "etcd_unavailable",
     "local_storage_failing", "cluster_forming", "no_leader", "not_serving",
     // Of partitioned pipelines.
     "task_unavailable",
     // Only in health issues.
     "starting", "metrics_unavailable", "critical_alerts", "open_alerts", "source_silent", "source_idle", "bad_records",
     "rows_dropped", "rows_rejected", "dead_letters", "quota_limited", "quota_exhausted", "disk_low", "out_of_order",
     "source_unread", "source_stalled", "merge_overflow", "backfill_ahead", "state_evicted", "alerts_evicted",
     "clock_ahead", "memory_near_limit", "wrong_partitioning", "no_rule_applies", "rule_fields_missing",
     "alerts_withheld", "column_missing"});

/// One of `cause_codes`. Any other literal does not compile.
struct CauseCode {
  std::size_t position = 0;

  CauseCode() = default;
  consteval CauseCode(const char* literal) {  // NOLINT(google-explicit-constructor)
    while (cause_codes.at(position) != literal) ++position;
  }
  bool operator==(const CauseCode&) const = default;
  /// A code of a later release reads as `error`.
  [[nodiscard]] std::string_view name() const { return cause_codes[position < cause_codes.size() ? position : 0]; }
};

struct Cause {
  CauseCode code = {};
  std::string message = {};
  // Parameters; empty or 0 where the code has none.
  std::string worker = {}, connector = {};
  std::uint64_t limit_bytes = 0;
  // Only in health issues, so nodes do not exchange them.
  std::uint64_t used_bytes = 0;
  std::int64_t growth_bytes_per_minute = 0;

  /// Nothing is wrong.
  [[nodiscard]] bool empty() const { return message.empty(); }
  /// Of a stopped pipeline: it is restarted automatically.
  [[nodiscard]] bool is_transient() const { return code == "disk_full" || code == "task_unavailable"; }
};

}  // namespace varpulis::hosting
