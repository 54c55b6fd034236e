#include "runtime/budget_pools.h"

#include "catalog/budget_account.h"
#include "runtime/graph_state.h"

namespace varpulis::runtime {

std::size_t budget_shares(const plan::Plan& plan) {
  std::size_t shares = 0;
  for (const plan::Stage& stage : plan.stages) {
    for (const catalog::BoundOperator& each : stage.operators) shares += each.spec->budget_shares();
  }
  return shares;
}

std::uint64_t positions_in_progress_max(const plan::Plan& plan) {
  return budget_shares(plan) > 1 ? catalog::BudgetAccount::lag_positions : UINT64_MAX;
}

void pool_budget(GraphState& state, const std::function<bool(std::uint32_t rank, std::size_t op)>& runs_here) {
  for (std::uint32_t shard = 0; shard <= state.further.size(); ++shard) {
    std::vector<catalog::BudgetAccount*> accounts;
    std::size_t shares = 0;
    for (const plan::Stage& stage : state.plan->stages) {
      for (std::size_t op = 0; op < stage.operators.size(); ++op) {
        if (!runs_here(stage.rank, op)) continue;
        shares += stage.operators[op].spec->budget_shares();
        state.stage(shard, stage.rank).operator_at(op).add_accounts(accounts);
      }
    }
    catalog::BudgetAccount::pool(accounts, shares);
  }
}

}  // namespace varpulis::runtime
