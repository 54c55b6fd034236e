#pragma once
#include <span>
#include <string>
#include <vector>

#include "plan/state_parts.h"

namespace varpulis::app {

/// What becomes of each stream, a line each: `Totals   begins anew: ...`; without those that go on as they are, unless `tells_all`.
[[nodiscard]] std::string changes_text(std::span<const plan::StreamChange> changes, bool tells_all);

}  // namespace varpulis::app
