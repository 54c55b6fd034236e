#pragma once
#include "ops/rowpatterns/plan.h"
#include "ops/rows/derived_rows.h"

namespace varpulis::ops::rowpatterns {

/// The operator of one shard: passes rows and deadlines to the searches, and applies AFTER MATCH SKIP.
[[nodiscard]] std::unique_ptr<catalog::Operator> make_recognizer(std::shared_ptr<const Plan> plan, RootNumbers roots);

}  // namespace varpulis::ops::rowpatterns
