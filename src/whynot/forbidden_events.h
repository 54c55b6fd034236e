#pragma once
// A partial match ends at the first event that a NOT forbids, so the engine never reports the later ones.
#include <span>

#include "whynot/firings.h"

namespace varpulis::whynot {

/// For each match of the rule without a negation, the input events that the negation forbids during it; no positions
/// if there are none, or if one of them is a derived row. These are only candidates: the caller must run the rule
/// without them. Cost: one pass over the input.
[[nodiscard]] Result<std::vector<Removal>> forbidden_events(const Case& of, const engine::Compilation& program,
                                                            std::string_view rule, const Setting& setting,
                                                            std::span<const Firing> matches);

}  // namespace varpulis::whynot
