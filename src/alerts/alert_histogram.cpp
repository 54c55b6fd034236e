#include "alerts/alert_histogram.h"

#include <algorithm>
#include <array>

#include "alerts/alert_filter.h"

namespace varpulis::alerts {
namespace {

std::int64_t floor_quotient(std::int64_t value, std::int64_t unit) { return value / unit - (value % unit < 0 ? 1 : 0); }

std::int64_t histogram_interval(std::int64_t first_ms, std::int64_t last_ms) {
  constexpr std::int64_t s = 1'000, min = 60 * s, h = 60 * min, d = 24 * h;
  constexpr auto intervals = std::to_array<std::int64_t>(
      {1,     2,     5,      10,     20,    50,      100,     200,      500,      s,
       2 * s, 5 * s, 10 * s, 30 * s, min,   2 * min, 5 * min, 10 * min, 30 * min, h,
       3 * h, 6 * h, 12 * h, d,      2 * d, 7 * d,   30 * d,  90 * d,   365 * d,  3650 * d});
  for (const std::int64_t each : intervals) {
    if (floor_quotient(last_ms, each) - floor_quotient(first_ms, each) < AlertHistogram::buckets_max) return each;
  }
  return intervals.back();
}

/// Appends the times of one portion before the number `before`, and returns that of the next portion; 0: none follows.
Result<std::int64_t> add_alert_times(AlertTable& table, const std::string& tenant, const AlertQuery& query,
                                     std::int64_t before, std::vector<std::int64_t>& times_ms) {
  VARPULIS_TRY(const std::int64_t skipped,
               table.sql().integer("SELECT number FROM alerts WHERE tenant = ? AND number < ? ORDER BY number DESC "
                                   "LIMIT 1 OFFSET ?",
                                   tenant, before, AlertTable::searched_max / 5));
  const std::string value = searched_value(query);
  const std::string text = fmt::format(
      "SELECT alerts.time, iif(?9 = '', '', words) FROM alerts INDEXED BY alerts_in_order CROSS JOIN states "
      "USING (tenant, number) WHERE {}",
      filter_condition);
  using Row = std::tuple<std::int64_t, std::string>;
  VARPULIS_TRY(const std::vector<Row> rows,
               table.sql().select<Row>(text, tenant, std::max(skipped, query.after), before, query.from, query.until,
                                       query.program, query.rule, query.key, value, query.states, query.severities,
                                       query.group));
  for (const auto& [time, values] : rows) {
    if (value.empty() || has_value(values, value)) times_ms.push_back(floor_quotient(time, ns_per_ms));
  }
  return skipped > query.after ? skipped + 1 : 0;
}

}  // namespace

Result<AlertHistogram> AlertHistogram::of(AlertStore& store, const std::string& tenant, const AlertQuery& query) {
  std::vector<std::int64_t> times;
  for (std::int64_t before = query.before; before != 0;) {
    const auto portion = [&](AlertTable& table) { return add_alert_times(table, tenant, query, before, times); };
    VARPULIS_TRY(before, store.read<std::int64_t>(portion));
  }
  const bool has_from = query.from != INT64_MIN, has_until = query.until != INT64_MAX;
  if (query.from > query.until || (times.empty() && (!has_from || !has_until))) return AlertHistogram();
  const std::int64_t first = has_from ? floor_quotient(query.from, ns_per_ms) : std::ranges::min(times);
  const std::int64_t last = has_until ? floor_quotient(query.until, ns_per_ms) : std::ranges::max(times);
  const std::int64_t interval = histogram_interval(first, last), offset = floor_quotient(first, interval);
  AlertHistogram histogram{.first_ms = offset * interval, .interval_ms = interval};
  histogram.counts.resize(static_cast<std::size_t>(floor_quotient(last, interval) - offset + 1));
  for (const std::int64_t time : times)
    ++histogram.counts[static_cast<std::size_t>(floor_quotient(time, interval) - offset)];
  return histogram;
}

}  // namespace varpulis::alerts
