#include "ops/rows/budget_warning.h"

#include <fmt/format.h>

namespace varpulis::ops {

void BudgetWarning::measure(const catalog::Operator& op, std::uint64_t entries, const data::Rows& rows,
                            catalog::OperatorContext& context) {
  // Sampling the state costs more than a small batch does.
  if (has_warned_ || rows.empty() || (entries < next_entries_ && context.epoch.first_position < next_position_)) return;
  constexpr std::uint64_t interval_positions = 262'144;
  next_entries_ = entries + entries / 16 + 1;
  next_position_ = context.epoch.first_position + interval_positions;
  check(op.usage().bytes, rows, rows.size() - 1, context);
}

void BudgetWarning::warn(const data::Rows& rows, std::size_t i, catalog::OperatorContext& context) {
  has_warned_ = true;
  // Rounded, because the equal shares may add up to a few bytes less than the budget.
  const std::uint64_t megabytes = (account_.total(context) + 500'000) / 1'000'000;
  context.effects.warn_once(
      rows, i, "exceeds budget",
      fmt::format("state exceeds the memory budget of {} MB: {}, or raise the limit", megabytes, explanation_));
}

}  // namespace varpulis::ops
