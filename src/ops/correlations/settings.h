#pragma once
#include "catalog/correlation.h"
#include "ops/rows/saturated_time.h"

namespace varpulis::ops::correlations {

enum class Measure : std::uint8_t { count, distinct, sum, avg, percentile, rules, sequence };

/// The checked arguments of `.correlate`.
struct Settings {
  Measure measure = Measure::count;
  catalog::ExpressionPtr value, key, clock;  // each may be null
  std::vector<std::string> kept;
  std::uint64_t span = 0;  // ns
  double quantile = 0.5;
  bool at_end = false, once = false;
  catalog::CorrelationSetting stream;
  bool carries_key = false;      // results have their key in catalog::key_column
  bool passes_evidence = false;  // to another correlation

  /// How far an event can be from the latest one of a timeline, and still join it.
  [[nodiscard]] std::uint64_t reach() const { return 2 * span; }
  [[nodiscard]] bool has_clock() const { return at_end || clock != nullptr; }
  [[nodiscard]] bool is_temporal() const { return measure == Measure::rules || measure == Measure::sequence; }
  [[nodiscard]] bool records() const { return stream.pattern && stream.pattern->records_matches; }
  [[nodiscard]] bool keeps_evidence() const { return passes_evidence || records(); }
  [[nodiscard]] bool accepts(const data::Value& measured) const {
    if (measure == Measure::count) return true;
    if (measure == Measure::distinct) return !measured.is_absent();
    return is_temporal() ? measured.kind() == data::Kind::integer : measured.is_number();
  }
};

/// One input row.
struct Observation {
  std::int64_t time = 0;
  std::uint64_t root = 0, position = 0;
  std::uint64_t input = 0;  // the index of its type among the stream's inputs
  data::Value key, value;
  data::Value kept;      // an array with the values of Settings::kept
  data::Value original;  // of catalog::original_events_column
};

[[nodiscard]] inline std::uint64_t time_apart(std::int64_t a, std::int64_t b) {
  return static_cast<std::uint64_t>(std::max(a, b)) - static_cast<std::uint64_t>(std::min(a, b));
}

[[nodiscard]] inline Error corrupt_state() {
  return {ErrorCode::invalid_data, "corrupt snapshot: the state of a correlation is inconsistent"};
}

template <typename... Items>
void put_items(state::SnapshotWriter& to, const Items&... items) {
  (to.put(items), ...);
}

template <typename Item, typename... Items>
[[nodiscard]] Result<void> get_items(state::SnapshotReader& from, Item& first, Items&... rest) {
  VARPULIS_CHECK(from.get(first));
  if constexpr (sizeof...(rest) > 0) return get_items(from, rest...);
  return {};
}

/// Reads a count, and calls `read` that many times.
template <typename Read>
[[nodiscard]] Result<void> get_each(state::SnapshotReader& from, Read read) {
  std::uint64_t count = 0;
  VARPULIS_CHECK(from.get(count));
  for (; count > 0; --count) VARPULIS_CHECK(read());
  return {};
}

}  // namespace varpulis::ops::correlations
