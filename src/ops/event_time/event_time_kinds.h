#pragma once
// Windows under `.watermark`, by the timestamps of a key's rows alone. A kind says which window a row makes due and what comes after one:
//   static constexpr bool inclusive                      whether a watermark at the deadline closes
//   enum class Place { none, late, open }
//   Place place(keys, time, watermark)                   of a row that arrives
//   bool joined(keys, place, watermark)                  the row stands there now; true if the next window begins or ends earlier by it
//   Extent extent(keys)                                  the rows of the next window
//   void close(keys)                                     the next window has come out: on to the one behind it, dropping no rows yet
//   WindowEnds ends(keys, extent)                        when the next window begins and ends
//   std::int64_t reaches_back_to(keys)                   the earliest timestamp of a row that could be in the next window
//   void lengthen(keys)                                  the next window was saved with a shorter length or gap
#include "ops/event_time/event_time_rows.h"
#include "ops/rows/saturated_time.h"
#include "ops/windows/local_grid.h"

namespace varpulis::ops {

/// Where an arriving row belongs: to no window at all, only to windows that have come out, or to an open one.
enum class RowPlace : std::uint8_t { none, late, open };

/// Places in KeyRows::rows: the rows [begin, end) are in the window, those before `next` in no later one.
struct WindowExtent {
  std::uint32_t begin = 0, end = 0, next = 0;
};

struct WindowEnds {
  std::int64_t start = 0, end = 0;
};

/// Windows [w, w + size) for every multiple w of the slide, counted from the epoch.
struct UtcGrid {
  std::int64_t size = 1, slide = 1;

  /// The smallest end of a window above `time`.
  [[nodiscard]] std::int64_t end_after(std::int64_t time) const {
    const __int128 since = static_cast<__int128>(time) - size;
    __int128 steps = since / slide;
    if (since % slide < 0) --steps;
    const __int128 end = (steps + 1) * slide + size;
    return end >= KeyRows::no_deadline ? KeyRows::no_deadline - 1 : static_cast<std::int64_t>(end);
  }
  [[nodiscard]] std::int64_t start_of(std::int64_t end) const { return earlier_by(end, static_cast<std::uint64_t>(size)); }
  /// Every moment is in some window.
  [[nodiscard]] bool covers_all() const { return slide <= size; }
  [[nodiscard]] bool overlaps() const { return slide < size; }
  /// No window ends behind `time` and before `end`, where one does.
  [[nodiscard]] bool none_between(std::int64_t time, std::int64_t end) const { return time >= earlier_by(end, static_cast<std::uint64_t>(slide)); }
  /// Of the window behind the one with this end.
  [[nodiscard]] std::int64_t next_start(std::int64_t end) const { return later_by(start_of(end), static_cast<std::uint64_t>(slide)); }
};

template <typename Grid>
struct GridWindows {
  static constexpr bool inclusive = true;
  static constexpr bool has_grid = true;
  Grid grid;

  [[nodiscard]] std::int64_t end_after(std::int64_t time) const { return grid.end_after(time); }
  [[nodiscard]] std::int64_t start_of(std::int64_t end) const { return grid.start_of(end); }
  [[nodiscard]] WindowEnds ends(const KeyRows& key, const WindowExtent&) const { return {.start = start_of(key.deadline), .end = key.deadline}; }

  [[nodiscard]] std::int64_t reaches_back_to(const KeyRows& key) const { return start_of(key.deadline); }
  void lengthen(KeyRows& key) const { key.deadline = end_after(key.deadline - 1); }

  [[nodiscard]] RowPlace place(const KeyRows& key, std::int64_t time, std::int64_t watermark) const {
    if (grid.covers_all() && time >= watermark) return RowPlace::open;
    if (start_of(end_after(time)) > time) return RowPlace::none;
    if (time >= watermark) return RowPlace::open;
    static_cast<void>(key);
    return start_of(end_after(watermark)) > time ? RowPlace::late : RowPlace::open;
  }
  [[nodiscard]] bool joined(KeyRows& key, std::uint32_t place, std::int64_t watermark) const {
    const std::int64_t time = key.rows[place].time;
    const std::int64_t lowest = std::max(time, watermark);
    if (key.deadline != KeyRows::no_deadline && grid.none_between(lowest, key.deadline)) {
      if (time >= key.first || time < start_of(key.deadline)) return false;
      key.first = time;
      return true;
    }
    const std::int64_t end = end_after(lowest);
    if (end >= key.deadline) {
      if (end > key.deadline || time >= key.first) return false;
    }
    key.deadline = end;
    key.first = time;
    return true;
  }
  [[nodiscard]] WindowExtent extent(const KeyRows& key) const {
    const std::uint32_t begin = key.not_before(start_of(key.deadline), key.head);
    const bool at_the_end_of_time = key.deadline == KeyRows::no_deadline - 1;  // end_after() can say no more
    const std::uint32_t end = at_the_end_of_time ? key.end() : key.not_before(key.deadline, begin);
    return {.begin = begin, .end = end, .next = grid.overlaps() ? key.not_before(grid.next_start(key.deadline), begin) : end};
  }
  void close(KeyRows& key, const WindowExtent& closed) const {
    if (closed.next == key.rows.size()) {
      key.deadline = KeyRows::no_deadline;
      return;
    }
    const std::int64_t before = key.deadline;
    key.first = key.rows[closed.next].time;
    key.deadline = end_after(std::max(key.first, before));
    if (key.deadline == before) key.deadline = KeyRows::no_deadline;  // the end of time
  }
  /// After close() of the window that ended at `closed_end`: the one that follows it is next, even if the key has no rows in it.
  void keep_open(KeyRows& key, std::int64_t closed_end) const {
    const std::int64_t end = end_after(closed_end);
    if (end <= closed_end || end >= key.deadline) return;
    key.deadline = end;
    key.first = end;  // after the windows that have rows
  }
};

/// Rows belong together as long as no pause between them is longer than the gap.
struct SessionWindows {
  static constexpr bool inclusive = false;
  static constexpr bool has_grid = false;
  std::uint64_t gap = 1;

  [[nodiscard]] bool near(std::int64_t earlier, std::int64_t later) const { return later_by(earlier, gap) >= later; }
  [[nodiscard]] std::int64_t reaches_back_to(const KeyRows& key) const { return earlier_by(key.first, gap); }
  void lengthen(KeyRows& key) const { extend(key); }

  [[nodiscard]] RowPlace place(const KeyRows& key, std::int64_t time, std::int64_t watermark) const {
    if (later_by(time, gap) >= watermark) return RowPlace::open;
    if (key.empty()) return RowPlace::late;
    const std::uint32_t behind = key.not_before(time, key.head);
    if (behind < key.end() && near(time, key.rows[behind].time)) return RowPlace::open;
    return behind > key.head && near(key.rows[behind - 1].time, time) ? RowPlace::open : RowPlace::late;
  }
  [[nodiscard]] bool joined(KeyRows& key, std::uint32_t place, std::int64_t) const {
    const std::int64_t time = key.rows[place].time;
    if (key.deadline == KeyRows::no_deadline) {
      key.first = time;
      key.split = place + 1;
      key.deadline = deadline(time);
      return true;
    }
    if (place > key.split || (place == key.split && !near(key.time_before(place), time))) return false;
    if (place == key.split || place > key.head || key.folded) {  // inside the first session, or behind its end
      ++key.split;
      extend(key);
      return false;
    }
    key.first = time;
    if (near(time, key.rows[place + 1].time)) {
      ++key.split;
    } else {
      key.split = place + 1;
      key.deadline = deadline(time);
    }
    return true;
  }
  [[nodiscard]] WindowExtent extent(const KeyRows& key) const { return {.begin = key.head, .end = key.split, .next = key.split}; }
  [[nodiscard]] static WindowEnds ends(const KeyRows& key, const WindowExtent& extent) {
    return {.start = key.first, .end = key.time_before(extent.end)};
  }
  void close(KeyRows& key, const WindowExtent& closed) const {
    if (closed.next == key.rows.size()) {
      key.deadline = KeyRows::no_deadline;
      return;
    }
    key.first = key.rows[closed.next].time;
    key.split = closed.next + 1;
    extend(key);
  }

 private:
  [[nodiscard]] std::int64_t deadline(std::int64_t last) const { return std::min(later_by(last, gap), KeyRows::no_deadline - 1); }
  void extend(KeyRows& key) const {
    while (key.split < key.end() && near(key.time_before(key.split), key.rows[key.split].time)) ++key.split;
    key.deadline = deadline(key.time_before(key.split));
  }
};

}  // namespace varpulis::ops
