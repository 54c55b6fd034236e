#pragma once
#include <string_view>

#include "catalog/budget_account.h"

namespace varpulis::ops {

/// Warns once when the state that an operator cannot evict exceeds the whole memory budget.
class BudgetWarning {
 public:
  /// `account` and `explanation` outlive this object.
  BudgetWarning(const catalog::BudgetAccount& account, std::string_view explanation)
      : account_(account), explanation_(explanation) {}

  void check(std::uint64_t bytes, const data::Rows& rows, std::size_t i, catalog::OperatorContext& context) {
    if (bytes * context.evaluation.task_count > account_.total(context) && !has_warned_) warn(rows, i, context);
  }
  /// For an operator that does not track its size: call after a batch, with the number of stored rows or keys.
  void measure(const catalog::Operator& op, std::uint64_t entries, const data::Rows& rows,
               catalog::OperatorContext& context);

 private:
  void warn(const data::Rows& rows, std::size_t i, catalog::OperatorContext& context);

  const catalog::BudgetAccount& account_;
  std::string_view explanation_;
  std::uint64_t next_entries_ = 0, next_position_ = 0;  // either one triggers the next measurement
  bool has_warned_ = false;
};

inline constexpr std::string_view join_exceeds_budget =
    "a join stores up to 1,000 rows per key and source regardless of the budget. Hint: shorten its window";

}  // namespace varpulis::ops
