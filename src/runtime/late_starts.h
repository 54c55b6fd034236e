#pragma once
// When the operators began that a changed program has added or reset. It is kept for ever, because a late row can still
// belong to the time before.
#include <vector>

#include "plan/missing_history.h"
#include "plan/state_parts.h"
#include "state/saved_state.h"

namespace varpulis::runtime {

inline constexpr std::string_view late_starts_part = "late starts";

/// Those in the saved state, and the operators that begin now, at the engine clock `clock`.
[[nodiscard]] Result<std::vector<plan::LateStart>> load_late_starts(const state::SavedState& from,
                                                                    const plan::Plan& plan,
                                                                    const plan::StateMatch& match, EventTime clock);
/// Adds an optional part, if there are any.
void save_late_starts(std::span<const plan::LateStart> starts, const plan::Plan& plan, state::SavedStateWriter& to);
/// Adds that part with the starts in `from`, except that `streams` lack the input up to `until`.
[[nodiscard]] Result<void> replace_late_starts(const state::SavedState& from, const plan::Plan& plan,
                                               std::span<const std::string> streams, EventTime until,
                                               state::SavedStateWriter& to);

}  // namespace varpulis::runtime
