#pragma once
#include <deque>
#include <span>
#include <vector>

#include "catalog/operator.h"

namespace varpulis::runtime {

/// One flow of rows through a component: that of an event, identified by its position, or that of a deadline.
using Moment = std::uint32_t;

/// The order of deadlines that are due together (docs/reference/semantics.md#deadlines).
[[nodiscard]] bool fires_before(const catalog::Deadline& a, std::uint32_t rank_a, const catalog::Deadline& b,
                                std::uint32_t rank_b);

/// The moments of an epoch in execution order. Each operator inserts its deadlines, which never reorders the others.
class Timeline {
 public:
  struct Fired {
    catalog::Deadline deadline;
    std::uint32_t rank = 0;
    std::uint32_t position = 0;
  };

  explicit Timeline(std::uint32_t positions);

  [[nodiscard]] std::span<const Moment> moments() const { return moments_; }
  /// In moments().
  [[nodiscard]] std::uint32_t index(Moment moment) const { return index_[moment]; }
  /// Null for an event.
  [[nodiscard]] const Fired* fired(Moment moment) const {
    return moment < positions_ ? nullptr : &fired_[moment - positions_];
  }
  [[nodiscard]] std::uint32_t position(Moment moment) const {
    return moment < positions_ ? moment : fired_[moment - positions_].position;
  }

  /// Adds a deadline before the moment at `index`, which must not decrease. It has no index until commit().
  Moment insert(std::uint32_t index, Fired fired);
  void commit();

 private:
  std::uint32_t positions_;
  std::vector<Moment> moments_;
  std::vector<std::uint32_t> index_;
  std::deque<Fired> fired_;
  std::vector<std::uint32_t> inserted_at_;  // since the last commit()
};

/// Rows in timeline order, with the moment of each.
struct MomentRows {
  data::Rows rows;
  std::vector<Moment> moments;
};

/// Operator::output_time_lower_bound() in the course of an epoch.
struct BoundHistory {
  EventTime initial;
  std::vector<std::pair<Moment, EventTime>> changes;  // the value after that moment

  void record(Moment moment, EventTime bound) {
    if (bound != (changes.empty() ? initial : changes.back().second)) changes.emplace_back(moment, bound);
  }
};

/// Reads the minimum of several histories, forward only.
class BoundReader {
 public:
  /// `history` outlives the reader.
  void add(const BoundHistory& history) { cursors_.push_back({.history = &history, .value = history.initial}); }
  /// The value before the moment at `index`.
  [[nodiscard]] EventTime before(std::uint32_t index, const Timeline& timeline) {
    if (index >= valid_until_) seek(index, timeline);
    return minimum_;
  }

 private:
  struct Cursor {
    const BoundHistory* history = nullptr;
    EventTime value;
    std::size_t next = 0;
  };
  void seek(std::uint32_t index, const Timeline& timeline);

  std::vector<Cursor> cursors_;
  EventTime minimum_ = EventTime::max();
  std::uint32_t valid_until_ = 0;
};

}  // namespace varpulis::runtime
