#pragma once
// The times of the rows that SQL processes in arrival order (sema::SqlTable::is_time_optional).
#include <optional>

#include "plan/plan.h"

namespace varpulis::runtime {

/// Gives such rows the engine clock as their time, so that they are never late. The clock follows from the input and is
/// saved with the state, so a replay repeats the times. No result: no time has to change.
[[nodiscard]] std::optional<data::Epoch> with_arrival_order(const plan::Plan& plan, const data::Epoch& epoch);

}  // namespace varpulis::runtime
