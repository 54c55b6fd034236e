#pragma once
#include <cstdint>
#include <span>

#include "catalog/budget_account.h"
#include "data/state_size.h"

namespace varpulis::ops {

/// The memory of the keys that an operator stores, held against its share of the pipeline's memory budget.
class KeyBudget {
 public:
  /// This many keys are stored, by all tasks together, whatever the budget is.
  static constexpr std::uint64_t keys_guaranteed = 100'000;

  void add(std::span<const data::Value> key) {
    ++keys_;
    bytes_ += size_of(key);
  }
  void remove(std::span<const data::Value> key) {
    --keys_;
    bytes_ -= size_of(key);
  }
  [[nodiscard]] std::uint64_t bytes() const { return bytes_; }
  [[nodiscard]] bool is_exceeded(catalog::BudgetAccount& account, std::uint32_t position,
                                 const catalog::OperatorContext& context) const {
    const std::uint64_t tasks = context.evaluation.task_count;
    return keys_ * tasks > keys_guaranteed && bytes_ * tasks > context.evaluation.memory_budget &&
           bytes_ * tasks > account.limit(position, context);
  }

 private:
  static std::uint64_t size_of(std::span<const data::Value> key) {
    std::uint64_t bytes = 32;  // the table and the order of use
    for (const data::Value& value : key) bytes += data::state_size(value);
    return bytes;
  }
  std::uint64_t keys_ = 0, bytes_ = 0;
};

}  // namespace varpulis::ops
