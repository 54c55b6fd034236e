#pragma once
// The parts of Intake that only its own source files need for the merge.
#include "live/intake.h"
#include "live/split_merge.h"
#include "live/split_tracker.h"

namespace varpulis::live {

/// Begins a line in the checkpoint's place of the journal: the state of a ClockGuard, a tab, and its connector.
inline constexpr std::string_view guard_line = "\tguard ";

/// The lines of one journal entry, one for each time.
struct Intake::QueuedBatch final : SplitMerge::Batch {
  /// Orders the rows of a task by time.
  void sort();
  [[nodiscard]] std::int64_t broker_time() const override { return lines.front().time.ns; }

  std::deque<Lines> lines;
  std::shared_ptr<SplitMeter> meter;
  std::size_t bytes_per_line = 0;
  Search search;  // its own, because batches alternate
};

}  // namespace varpulis::live
