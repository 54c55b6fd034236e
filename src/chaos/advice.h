#pragma once
#include "chaos/rounds.h"

namespace varpulis::chaos {

/// Runs the same rounds with each remedy that fits the fault, and sets Finding::advice to the one that leaves the fewest
/// alerts depending on it; of equals to the one that changes least by itself. Only streams that it helps get it.
[[nodiscard]] Result<void> advise(const Rounds& rounds, const compare::Version& version, const Survey& calm,
                                  Finding& finding);

}  // namespace varpulis::chaos
