#pragma once
#include "plan/plan.h"

namespace varpulis::plan {

/// Applies the rules for operators that read held rows (docs/reference/semantics.md#order-between-streams): adds a
/// reorder operator wherever the order is not right already, and fills in what the stages know about frontiers.
void order_chains(Plan& plan, const sema::BoundProgram& program);

}  // namespace varpulis::plan
