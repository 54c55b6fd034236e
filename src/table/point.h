#pragma once
#include <compare>
#include <cstdint>

namespace varpulis::table {

struct Instant {
  std::int64_t time = INT64_MIN;
  std::uint64_t sequence = 0;  // orders equal times

  /// The sequences of input events lie between these, and those of deadlines outside.
  static constexpr std::uint64_t events_begin = std::uint64_t{3} << 24U, events_end = std::uint64_t{1} << 63U;

  [[nodiscard]] static constexpr Instant last() { return {.time = INT64_MAX, .sequence = UINT64_MAX}; }
  friend auto operator<=>(const Instant&, const Instant&) = default;
};

/// Where a change, or the row of a lookup, is in a run.
struct Point {
  std::uint64_t position = 0;  // in the whole input
  Instant due = {};            // within the position: its deadlines by due time, then its event as Instant::last()
  Instant as_of = {};          // in event time
};

/// Selects the version of a row that a lookup sees.
struct Reading {
  Point point;
  bool is_by_time = false;        // the latest version by `as_of`; otherwise the latest to arrive
  bool sees_own_changes = false;  // also those at this very point, because the row comes from the table
};

}  // namespace varpulis::table
