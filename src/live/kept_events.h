#pragma once
// Programs that may store an input event with all its decoded fields, including those that only other streams read.
#include "plan/plan.h"

namespace varpulis::live {

/// In the state of a pattern or a join, which a later version of the program may inherit.
[[nodiscard]] bool may_keep_events(const plan::Plan& plan);
/// As the evidence of a stored alert.
[[nodiscard]] bool may_show_events(const plan::Plan& plan);

}  // namespace varpulis::live
