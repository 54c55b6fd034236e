#pragma once
// Expressions that only convert a column to a time. The readers of the input can do the same, so they can be the event time.
#include "sql/expression_syntax.h"

namespace varpulis::sql {

struct ComputedTime {
  const Expression* source = nullptr;
  std::string format = {};  // as in vpl::TimeReading
};

/// None if the expression is no such conversion.
[[nodiscard]] std::optional<ComputedTime> computed_time(const Expression& expression);

}  // namespace varpulis::sql
