#pragma once
#include <span>

#include "compare/sought.h"

namespace varpulis::compare {

/// Sets Explanation::timeline of alerts that this version gives. Matches have their events with them; those of other
/// alerts take one pass. Of a window the first and the last events are kept, match_events_max together.
[[nodiscard]] Result<void> find_timelines(const Contender& of, const Setup& setup, std::span<const Sought> alerts);

}  // namespace varpulis::compare
