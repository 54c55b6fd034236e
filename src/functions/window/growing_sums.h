#pragma once
#include <cstdint>
#include <memory>

#include "functions/window/number_aggregate.h"

namespace varpulis::functions {

enum class SumResult : std::uint8_t { total, average };

/// sum() or avg() over windows that only grow and start anew. A window takes 32 bytes.
[[nodiscard]] std::unique_ptr<NumberAggregate> growing_sums(SumResult wanted);

}  // namespace varpulis::functions
