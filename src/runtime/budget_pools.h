#pragma once
#include <functional>

#include "plan/plan.h"

namespace varpulis::runtime {

struct GraphState;

/// The number of equal shares in the program's memory budget.
[[nodiscard]] std::size_t budget_shares(const plan::Plan& plan);

/// How many positions may be in progress at once, so that the division of the budget is deterministic.
[[nodiscard]] std::uint64_t positions_in_progress_max(const plan::Plan& plan);

/// In each shard, pools the shares of the operators that run in this task.
void pool_budget(GraphState& state, const std::function<bool(std::uint32_t rank, std::size_t op)>& runs_here);

}  // namespace varpulis::runtime
