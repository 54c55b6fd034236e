#pragma once
// Puts streams that another engine has warmed up into a saved state.
#include <string>
#include <vector>

#include "plan/plan.h"

namespace varpulis::runtime {

struct BackfilledStreams {
  std::string state;                 // of that engine
  std::vector<std::string> streams;  // to take from it
  /// They lack the events up to this time. EventTime::min(): they have seen all.
  EventTime missing_until = EventTime::min();
};

/// Returns a state for `plan`. Its position and clock are the later ones, because operators store both.
[[nodiscard]] Result<std::string> with_backfilled_streams(std::string_view current, const BackfilledStreams& backfilled,
                                                          const plan::Plan& plan);

}  // namespace varpulis::runtime
