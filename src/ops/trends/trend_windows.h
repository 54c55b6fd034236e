#pragma once
#include <algorithm>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "catalog/operator.h"
#include "data/held_times.h"
#include "data/resident_bytes.h"
#include "ops/rows/saturated_time.h"
#include "ops/windows/local_grid.h"

namespace varpulis::ops {

/// The windows of the partitions of `.trend_aggregate` in a stream with `.window(...)`: one for each partition, from its first event on or on a grid.
class TrendWindows {
 public:
  using Kind = catalog::TrendWindow::Kind;
  struct Open {
    std::int64_t end = 0;    // past the window; of those that count events, no time is
    std::int64_t last = 0;   // the greatest timestamp in it
    std::int64_t first = 0;  // Deadline::first
    std::string text;        // Deadline::first_text
    std::uint64_t events = 0;  // in it, where they are counted
    bool is_open = false;
    std::int64_t due_end = 0;  // its end in due_
    std::uint64_t empty_before = 0;  // consecutive empty windows that precede it; only with `empty: true`
    std::uint64_t serial = 0;        // the order of opening
  };
  /// A window in the order in which they close.
  struct Due {
    std::int64_t end = 0, first = 0;
    std::string text;
    std::uint64_t serial = 0;  // breaks ties, because partition ids depend on batches and restarts
    std::uint32_t partition = 0;
    friend auto operator<=>(const Due&, const Due&) = default;
  };

  explicit TrendWindows(const std::optional<catalog::TrendWindow>& window)
      : window_(window.value_or(catalog::TrendWindow())) {
    if (window_.aligned) grid_.emplace(window_.aligned->grid);
  }

  [[nodiscard]] catalog::EmptyWindows empty() const {
    return window_.aligned ? window_.aligned->empty : catalog::EmptyWindows();
  }
  /// With `empty: true`, opens the window that follows the partition's closed one. False: the key has expired instead.
  bool open_next(std::uint32_t partition) {
    Open next = open_[partition];
    next.empty_before = next.events == 0 ? next.empty_before + 1 : 0;
    if (next.empty_before >= empty().retained) return false;
    next.last = next.end;  // an empty result has the time at which its window begins
    next.end = end_after(next.last);
    next.events = 0;
    next.is_open = true;
    if (next.end > next.last) restore(partition, std::move(next));  // else time ends here
    return true;
  }
  /// The greatest timestamp of an event in an open window.
  [[nodiscard]] std::int64_t last_event_time() const {
    std::int64_t last = EventTime::min().ns;
    for (const Open& window : open_) {
      if (window.is_open && window.events > 0) last = std::max(last, window.last);
    }
    return last;
  }

  [[nodiscard]] Open of(std::uint32_t partition) const { return partition < open_.size() ? open_[partition] : Open(); }
  [[nodiscard]] bool is_open(std::uint32_t partition) const { return partition < open_.size() && open_[partition].is_open; }
  [[nodiscard]] std::uint64_t serial(std::uint32_t partition) const {
    return is_open(partition) ? open_[partition].serial : 0;
  }
  void open(std::uint32_t partition, std::int64_t time, std::int64_t first, std::string text) {
    restore(partition, {.end = end_after(time), .last = time, .first = first, .text = std::move(text), .events = 1, .is_open = true});
  }
  void restore(std::uint32_t partition, Open window) {
    window.due_end = window.end;
    if (window.serial == 0) window.serial = ++serial_;
    if (window_.kind != Kind::count) {
      due_.insert({.end = window.end,
                   .first = window.first,
                   .text = window.text,
                   .serial = window.serial,
                   .partition = partition});
      held_.hold(partition, window.last);
    }
    reach(partition) = std::move(window);
  }
  /// An event joins the partition's window; false: it is past the window, or there is none.
  bool extend(std::uint32_t partition, std::int64_t time) {
    if (partition >= open_.size() || !open_[partition].is_open || time >= open_[partition].end) return false;
    Open& window = open_[partition];
    window.last = std::max(window.last, time);
    ++window.events;
    if (window_.kind == Kind::session) window.end = end_after(window.last);
    return true;
  }
  /// No other event has room in the window.
  [[nodiscard]] bool is_full(std::uint32_t partition) const {
    return window_.kind == Kind::count && is_open(partition) && open_[partition].events >= window_.size;
  }
  void close(std::uint32_t partition) {
    Open& window = reach(partition);
    due_.erase({.end = window.due_end,
                .first = window.first,
                .text = window.text,
                .serial = window.serial,
                .partition = partition});
    window.is_open = false;
  }
  /// The window that closes next, or null. Those that went on since they were put in order find their place here.
  [[nodiscard]] const Due* next() {
    while (!due_.empty()) {
      const Due& front = *due_.begin();
      Open& window = open_[front.partition];
      if (front.end == window.end) return &front;
      auto node = due_.extract(due_.begin());
      node.value().end = window.due_end = window.end;
      due_.insert(std::move(node));
    }
    return nullptr;
  }
  /// The time that a window waits for: its end, or that of the pause behind it, which has to be over.
  [[nodiscard]] bool is_inclusive() const { return window_.kind != Kind::session; }
  [[nodiscard]] std::int64_t deadline(const Due& due) const { return is_inclusive() ? due.end : due.end - 1; }
  [[nodiscard]] std::int64_t output_time_lower_bound() {
    return held_.smallest(static_cast<std::uint32_t>(open_.size()),
                          [&](std::uint32_t partition) { return open_[partition].is_open ? open_[partition].last : EventTime::max().ns; });
  }
  [[nodiscard]] std::uint64_t bytes() const {
    constexpr std::size_t tree_node_bytes = 4 * sizeof(void*);
    return data::array_bytes(open_) + due_.size() * data::allocation_bytes(tree_node_bytes + sizeof(Due));
  }

 private:
  Open& reach(std::uint32_t partition) {
    if (partition >= open_.size()) open_.resize(partition + std::size_t{1});
    return open_[partition];
  }
  /// Past the window whose last event is at `time`.
  [[nodiscard]] std::int64_t end_after(std::int64_t time) const {
    switch (window_.kind) {
      case Kind::count: return EventTime::max().ns;
      case Kind::session: return later_by(later_by(time, window_.size), 1);
      case Kind::time: break;
    }
    return grid_ ? grid_->end_after(time) : later_by(time, window_.size);
  }
  catalog::TrendWindow window_;
  std::optional<LocalGrid> grid_;
  std::vector<Open> open_;  // by partition
  std::set<Due> due_;
  std::uint64_t serial_ = 0;
  data::HeldTimes held_;
};

}  // namespace varpulis::ops
