#pragma once
#include <span>
#include <vector>

#include "catalog/operator.h"

namespace varpulis::runtime {

/// What a chain remembers about the time of one operator between epochs.
class OperatorProgress {
 public:
  /// The operator's time. It never goes back, although a late row can lower an upstream frontier.
  EventTime time = EventTime::min();

  /// The rows that upstream operators hold no longer stop time at `bound`, as of `due`.
  void unblock(EventTime bound, catalog::DueTime due);
  /// When upstream operators let the deadline pass; the earliest DueTime if they never delayed it.
  [[nodiscard]] catalog::DueTime unblocked_at(const catalog::Deadline& deadline) const;

  void save(state::SnapshotWriter& to) const;
  [[nodiscard]] Result<void> load(state::SnapshotReader& from);

 private:
  struct Unblocked {
    EventTime bound;
    catalog::DueTime due;
  };
  std::vector<Unblocked> unblocked_;  // by ascending bound; as many as `time` is behind
  std::size_t first_ = 0;             // earlier entries are obsolete
};

/// An optional section at the end of a stream's state, which earlier releases ignore.
void save_progress(std::span<const OperatorProgress> progress, state::SnapshotWriter& to);
/// Changes nothing without the section, or if the stream has another number of operators now.
[[nodiscard]] Result<void> load_progress(std::span<OperatorProgress> progress, state::SnapshotReader& from);

}  // namespace varpulis::runtime
