#pragma once
// Counts the alerts of a search by event time.
#include "alerts/alert_store.h"

namespace varpulis::alerts {

struct AlertHistogram {
  static constexpr std::int64_t buckets_max = 60;

  std::int64_t first_ms = 0, interval_ms = 0;  // the first bucket begins at a multiple of the interval
  std::vector<std::uint64_t> counts = {};      // empty: the query has no range, and no alert matches

  /// Spans the range of the query, or else that of its alerts. Ignores `alerts_max`. Reads the store in portions, so
  /// that others wait briefly.
  [[nodiscard]] static Result<AlertHistogram> of(AlertStore& store, const std::string& tenant, const AlertQuery& query);
};

}  // namespace varpulis::alerts
