#pragma once
#include <functional>
#include <memory>

#include "plan/plan.h"

namespace varpulis::engine {

/// A thread-safe function that evaluates the stateless beginning of the plan for an epoch, and attaches the results to
/// its batches (catalog/precomputed.h). It reads no positions or times, and keeps the results of other plans.
/// Null: nothing is worth computing ahead.
[[nodiscard]] std::function<void(data::Epoch&)> make_precompute(std::shared_ptr<const plan::Plan> plan);

}  // namespace varpulis::engine
