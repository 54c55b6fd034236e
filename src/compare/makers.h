#pragma once
#include "catalog/operator.h"

namespace varpulis::compare {

/// Whether the rows that leave the operator have roots of their own, and are no matches.
[[nodiscard]] inline bool makes_rows(const catalog::BoundOperator& op) {
  if (const catalog::PatternPtr pattern = op.spec->pattern()) return pattern->trends || pattern->forecast;
  // A window that is one with its `.aggregate` passes no events.
  return op.spec->lineage().begins || ((op.name == "window" || op.name == "aggregate") && !op.spec->passes_event());
}

}  // namespace varpulis::compare
