#pragma once
#include <cstdint>

#include "catalog/budget_account.h"
#include "state/stored_keys.h"

namespace varpulis::ops {

/// This many keys are stored, by all tasks together, whatever the budget is.
inline constexpr std::uint64_t keys_guaranteed = 100'000;

/// Whether the keys that an operator stores exceed its share of the pipeline's memory budget.
[[nodiscard]] inline bool exceeds_budget(const state::StoredKeys& keys, catalog::BudgetAccount& account,
                                         std::uint32_t position, const catalog::OperatorContext& context) {
  const std::uint64_t tasks = context.evaluation.task_count, bytes = keys.budgeted_bytes() * tasks;
  return keys.size() * tasks > keys_guaranteed && bytes > context.evaluation.memory_budget &&
         bytes > account.limit(position, context);
}

}  // namespace varpulis::ops
