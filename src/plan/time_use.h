#pragma once
#include <string>

#include "plan/plan.h"

namespace varpulis::plan {

/// The first operator whose results depend on how much time passes between events, in words: "`.within` of Paid". Empty: there is none.
[[nodiscard]] std::string first_use_of_time(const Plan& plan);

}  // namespace varpulis::plan
