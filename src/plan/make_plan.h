#pragma once
#include "plan/plan.h"

namespace varpulis::plan {

struct PlanOptions {
  bool fast_paths = true;
  bool explains = false;  // no limit pushdown, so that observers see each row reach the operator that drops it
};

[[nodiscard]] std::shared_ptr<const Plan> make_plan(sema::BoundProgram program, const PlanOptions& options);

}  // namespace varpulis::plan
