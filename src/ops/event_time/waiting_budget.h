#pragma once
#include "catalog/budget_account.h"

namespace varpulis::ops {

/// Keeps the rows that wait for their order within the memory budget.
class WaitingBudget {
 public:
  /// Call after row `i` has begun to wait. Returns how many of the `waiting` rows must be passed on early, and counts them.
  [[nodiscard]] std::uint64_t excess(std::uint64_t waiting, const data::Rows& rows, std::uint32_t i,
                                     catalog::OperatorContext& context) {
    return waiting % sample_rows == 0 ? measure(waiting, rows, i, context) : 0;
  }
  [[nodiscard]] catalog::BudgetAccount& account() { return account_; }
  [[nodiscard]] const catalog::BudgetAccount& account() const { return account_; }

 private:
  /// This many rows wait whatever the budget is. Beyond them, the size is sampled at every `sample_rows`.
  static constexpr std::uint64_t rows_guaranteed = 8192, sample_rows = 64;

  std::uint64_t measure(std::uint64_t waiting, const data::Rows& rows, std::uint32_t i,
                        catalog::OperatorContext& context);

  catalog::BudgetAccount account_;
};

}  // namespace varpulis::ops
