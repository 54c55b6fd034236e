#pragma once
#include <cstdint>

#include "base/time_zone.h"
#include "catalog/aligned_windows.h"

namespace varpulis::ops {

/// Windows that begin where the clocks of a time zone show the origin plus a multiple of the slide, and end where they show a size more, both in
/// nanoseconds or in calendar months: a day has 23 or 25 hours when clocks change. A repeated hour is in one window, a skipped hour in none.
class LocalGrid {
 public:
  explicit LocalGrid(const catalog::WindowGrid& grid) : grid_(grid) {}

  /// The smallest end of a window above `time`.
  [[nodiscard]] std::int64_t end_after(std::int64_t time) const;
  /// Of the window with this end; of several the earliest.
  [[nodiscard]] std::int64_t start_of(std::int64_t end) const;
  // As of UtcGrid (ops/event_time_kinds.h).
  [[nodiscard]] bool covers_all() const { return grid_.slide <= grid_.size; }
  [[nodiscard]] bool overlaps() const { return grid_.slide < grid_.size; }
  [[nodiscard]] bool none_between(std::int64_t time, std::int64_t end) const { return time >= end || end_after(time) == end; }
  [[nodiscard]] std::int64_t next_start(std::int64_t end) const { return start_of(end_after(end)); }

 private:
  /// What clocks show, and when they show it.
  [[nodiscard]] std::int64_t local(std::int64_t time) const;
  [[nodiscard]] std::int64_t moment(__int128 local) const;
  /// The local time that is `units` (ns or months) after the origin.
  [[nodiscard]] __int128 boundary(__int128 units) const;
  /// The start, in units after the origin, of the first window that ends after the local time.
  [[nodiscard]] __int128 first_ending_after(std::int64_t local) const;

  catalog::WindowGrid grid_;
  // From one end to the next the answer is the same.
  mutable std::int64_t known_from_ = 0, known_end_ = 0;
};

}  // namespace varpulis::ops
