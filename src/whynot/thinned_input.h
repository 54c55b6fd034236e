#pragma once
#include <set>

#include "data/batch.h"

namespace varpulis::whynot {

/// Removes events from the epochs of one pass. Their positions stay, so the other events keep their numbers, but they
/// no longer advance the clock.
class ThinnedInput {
 public:
  explicit ThinnedInput(std::set<std::uint64_t> removed) : removed_(std::move(removed)) {}

  /// Requires all epochs, in order.
  void apply(data::Epoch& epoch);

 private:
  std::set<std::uint64_t> removed_;
  std::int64_t clock_ = EventTime::min().ns;
};

}  // namespace varpulis::whynot
