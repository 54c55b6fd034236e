#pragma once
// Decides how many partitions a pipeline needs, or how many workers in independent mode.
// It reads no clock and does no I/O.
#include <optional>
#include <string>

#include "base/time.h"
#include "tenancy/records.h"

namespace varpulis::server {

/// One observation of a running pipeline.
struct LoadSample {
  std::int64_t at = 0;                          // ns on a monotonic clock
  std::uint64_t events = 0;                     // cumulative
  double busy_seconds = 0;                      // cumulative processing time
  std::int64_t queued_ns = 0;                   // the age of the oldest unprocessed input
  std::uint64_t backlog = 0;                    // messages that are still with the brokers
  std::vector<std::uint64_t> task_events = {};  // cumulative
  // Of independent tasks, whose `busy_seconds` are summed.
  std::uint64_t parallelism = 1;  // how many of them can be busy at once
};

/// The number that automatic scaling changes, and its bounds.
struct ScalingRange {
  std::uint32_t count = 1, count_min = 0, count_max = 0;
  std::string_view unit = "partitions";
  std::string_view limited_by = {};  // empty: the configured maximum

  [[nodiscard]] static ScalingRange of(const tenancy::Partitioning& partitioning, std::uint32_t workers_available);
};

struct ScalingAdvice {
  std::uint32_t count = 1;
  std::string reason;
};

/// Doubles the count after sustained lag, and halves it after a longer time at low load. Halving at most doubles the
/// utilization, which then stays below what scaling up requires, so a steady load cannot make the count oscillate.
class LagPolicy {
 public:
  static constexpr double lag_high_seconds = 2, lag_low_seconds = 0.5;
  static constexpr double utilization_high = 0.6, utilization_low = 0.25;
  static constexpr double skewed_share = 0.9;
  static constexpr std::int64_t up_delay = 30 * ns_per_s, down_delay = 5 * ns_per_minute;

  /// Samples come in time order. Advice to change the count restarts the delays.
  [[nodiscard]] ScalingAdvice observe(const LoadSample& sample, const ScalingRange& current);

 private:
  enum class Load : std::uint8_t { normal, lagging, idle };

  [[nodiscard]] ScalingAdvice while_lagging(const LoadSample& sample, double lag, const ScalingRange& current) const;
  [[nodiscard]] ScalingAdvice while_idle(const LoadSample& sample, const ScalingRange& current) const;

  std::optional<LoadSample> previous_;
  std::uint32_t count_ = 0;
  Load load_ = Load::normal;
  LoadSample period_start_;  // of `load_`
  double period_lag_ = 0;    // at that time
};

}  // namespace varpulis::server
