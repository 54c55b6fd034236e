#pragma once
// Follows the effects of operators that began later than their program, through their stream and all its readers.
#include <span>
#include <vector>

#include "catalog/missing_history.h"
#include "plan/plan.h"

namespace varpulis::plan {

/// An operator whose state lacks input with timestamps up to `until`.
struct LateStart {
  std::uint32_t rank = 0, op = 0;
  EventTime until = EventTime::min();
};

/// Whether the results of this operator can depend on when it began.
[[nodiscard]] bool depends_on_start(const catalog::OperatorSpec& spec);

/// By rank and operator. A stage in which nothing is marked or withheld has no entries.
[[nodiscard]] std::vector<std::vector<catalog::MissingHistory>> missing_history(const Plan& plan,
                                                                                std::span<const LateStart> starts);

}  // namespace varpulis::plan
