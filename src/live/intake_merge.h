#pragma once
// The parts of Intake that only its own source files need for the merge.
#include "live/intake.h"
#include "live/split_merge.h"
#include "live/split_tracker.h"

namespace varpulis::live {

/// A live record further ahead of its arrival is rejected.
inline constexpr std::int64_t ahead_max = 24 * ns_per_hour;

/// The lines of one journal entry, one for each time.
struct Intake::QueuedBatch final : SplitMerge::Batch {
  std::deque<Lines> lines;
  std::shared_ptr<SplitMeter> meter;
  std::size_t bytes_per_line = 0;
  Search search;  // its own, because batches alternate
};

}  // namespace varpulis::live
