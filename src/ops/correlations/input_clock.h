#pragma once
#include <deque>

#include "ops/correlations/settings.h"

namespace varpulis::ops::correlations {

/// The time of the input. Unlike stream time, it follows a jump only after further events confirm it, and can return.
class InputClock {
 public:
  /// Notes an event. Returns the time to pass to advance().
  [[nodiscard]] std::int64_t observe(std::int64_t time, std::uint64_t position);
  /// Accepts all jumps, at the end of the input. Returns the time to pass to advance().
  [[nodiscard]] std::int64_t finish();
  void advance(std::int64_t time);
  void idle(std::uint64_t ns);

  /// Whether a row follows a jump that is neither confirmed nor refuted.
  [[nodiscard]] bool is_unconfirmed(std::uint64_t position) const {
    return !ahead_.empty() && position >= ahead_.front().position;
  }
  [[nodiscard]] bool has_started() const { return now_ != INT64_MIN; }
  [[nodiscard]] std::int64_t now() const { return now_; }
  /// The time of the last event, plus the idle time since.
  [[nodiscard]] std::int64_t latest() const { return latest_; }
  /// The sum of all advances.
  [[nodiscard]] std::int64_t elapsed() const { return elapsed_; }

  void save(state::SnapshotWriter& to) const;
  [[nodiscard]] Result<void> load(state::SnapshotReader& from);

 private:
  struct Jump {
    std::int64_t time = 0;
    std::uint64_t position = 0;
  };
  void observe_behind(std::int64_t time);

  std::int64_t now_ = INT64_MIN, latest_ = INT64_MIN, elapsed_ = 0;
  std::deque<Jump> ahead_;    // ascending in both members
  std::uint64_t behind_ = 0;  // consecutive events
  std::int64_t first_behind_ = 0;
  std::uint64_t support_ = 0;  // by how many the other events outnumber those behind
};

}  // namespace varpulis::ops::correlations
