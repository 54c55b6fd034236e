#pragma once
#include <vector>

#include "runtime/chain/timeline.h"

namespace varpulis::runtime {

/// What an operator that holds rows tells later operators, beside the time of its stream.
struct Frontier {
  EventTime bound = EventTime::max();                    // Operator::output_time_lower_bound()
  catalog::DueTime pending = catalog::DueTime::never();  // of its next deadline, unless held rows block that

  friend bool operator==(const Frontier&, const Frontier&) = default;
};

/// The frontier of one operator in the course of a timeline.
struct FrontierHistory {
  using Change = std::pair<MomentId, Frontier>;  // the value after that moment

  Frontier initial = {};
  std::vector<Change> changes = {};

  void record(MomentId moment, const Frontier& frontier) {
    if (frontier != (changes.empty() ? initial : changes.back().second)) changes.emplace_back(moment, frontier);
  }
};

/// Reads the histories of the operators before one, forward only.
class FrontierReader {
 public:
  /// Both outlive the reader. The timeline must not be committed meanwhile.
  FrontierReader(std::span<const FrontierHistory* const> histories, const Timeline& timeline);

  /// Whether a frontier changes at a moment before `index` that seek() has not passed.
  [[nodiscard]] bool is_stale(std::uint32_t index) const { return index >= valid_until_; }
  void seek(std::uint32_t index);
  /// The least of the bounds.
  [[nodiscard]] EventTime bound() const { return bound_; }
  /// The earliest pending deadline that is due in this closed interval.
  [[nodiscard]] catalog::DueTime first_pending(EventTime from, EventTime to) const;

 private:
  struct Cursor {
    Frontier value;
    std::span<const FrontierHistory::Change> changes;
  };

  const Timeline& timeline_;
  std::vector<Cursor> cursors_;
  EventTime bound_ = EventTime::max();
  std::uint32_t valid_until_ = 0;
};

}  // namespace varpulis::runtime
