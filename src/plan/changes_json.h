#pragma once
// What becomes of a state, for machines.
#include <span>
#include <string>
#include <string_view>

#include "plan/state_parts.h"

namespace varpulis::plan {

/// `unchanged`, `goes_on`, `begins_anew`, `new`, `gone`
[[nodiscard]] std::string_view name(StreamChange::Fate fate);
/// A JSON array of objects with `stream`, `state` and `reasons`, on one line.
[[nodiscard]] std::string changes_json(std::span<const StreamChange> changes);

}  // namespace varpulis::plan
