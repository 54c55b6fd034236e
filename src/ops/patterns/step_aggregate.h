#pragma once
#include "catalog/pattern.h"
#include "pattern/program.h"

namespace varpulis::ops {

/// Feeds all events of a step to an aggregate of the Catalog, as a window does. Where the aggregate has further
/// arguments, the value of an event is the array of all of them. O(events) per result.
[[nodiscard]] pattern::SequenceValue::Fold fold_of(const catalog::StepAggregate& aggregate);
[[nodiscard]] pattern::SequenceValue::Moment moment_of(const catalog::StepAggregate& aggregate);

}  // namespace varpulis::ops
