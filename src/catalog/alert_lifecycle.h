#pragma once
// What `.alert`, the alert store and the sinks that track open alerts know of each other.
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <tuple>
#include <vector>

#include "catalog/alert.h"

namespace varpulis::catalog {

/// The lifecycle arguments of `.alert`, evaluated for one row.
struct AlertLifecycle {
  std::string name = {};                // of the rule; empty: the stream's
  std::optional<std::string> key = {};  // none: the partition key
  bool resolves = false;                // resolves the alerts of this name and key instead of raising one
  std::int64_t resolve_after = 0;       // ns; 0: never

  bool operator==(const AlertLifecycle&) const = default;
};

/// A second base class for an engine::OutputSink.
class AlertLifecycleObserver {
 public:
  /// Follows alert_origin(). alert() comes next, unless the row resolves.
  virtual void alert_lifecycle(std::string_view stream, const AlertLifecycle& lifecycle, std::string_view message) = 0;

 protected:
  ~AlertLifecycleObserver() = default;
};

/// How the alert store files a row of `.alert`.
struct AlertIdentity {
  std::string link;            // the console page of the group's newest alert; empty: unknown
  std::uint64_t sequence = 0;  // see AlertSnapshot
};

/// A group of alerts that was sent to a connector.
struct SentAlertGroup {
  std::string connector, rule, key;
  std::int64_t resolved_at = 0;  // wall clock, ns; 0: open or acknowledged

  static auto wire_members(auto& of) { return std::tie(of.connector, of.rule, of.key, of.resolved_at); }
};

/// The unresolved and the recently resolved groups of one pipeline.
struct AlertSnapshot {
  std::shared_ptr<const std::vector<SentAlertGroup>> groups;  // null: the store has not answered yet
  std::uint64_t sequence = 0;                                 // rows with a higher one may not be reflected
};

/// A sink's view of the alert store. No call blocks.
class AlertFeed {
 public:
  virtual ~AlertFeed() = default;
  /// The pipeline's name.
  [[nodiscard]] virtual std::string pipeline() const = 0;
  /// Only while the rows are being written. None: the row does not come from `.alert`.
  [[nodiscard]] virtual std::optional<AlertIdentity> identify(const data::Rows& rows, std::size_t i) const = 0;
  /// Thread-safe. Refreshed about once a second.
  [[nodiscard]] virtual AlertSnapshot snapshot() const = 0;
};

}  // namespace varpulis::catalog
