#pragma once
#include <cstdint>
#include <span>

#include "catalog/evaluation.h"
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
  [[nodiscard]] bool is_exceeded(const catalog::EvaluationContext& context) const {
    return keys_ * context.task_count > keys_guaranteed && bytes_ * context.task_count > context.memory_budget;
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
