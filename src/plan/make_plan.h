#pragma once
#include "plan/plan.h"

namespace varpulis::plan {

struct PlanOptions {
  bool fast_paths = true;
  bool explains = false;  // no limit pushdown, so that observers see each row reach the operator that drops it
};

[[nodiscard]] std::shared_ptr<const Plan> make_plan(sema::BoundProgram program, const PlanOptions& options);

/// Makes the projection accept the event types of these tables in any ASCII case, where the queries allow it.
void add_any_case_tables(const sema::SqlInput& sql, data::Projection& projection);

}  // namespace varpulis::plan
