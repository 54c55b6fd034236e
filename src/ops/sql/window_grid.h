#pragma once
#include <cstdint>

#include "ops/rows/saturated_time.h"

namespace varpulis::ops {

/// The last time of the form `offset + n * step` that is not after `time`. Requires 0 <= offset < step.
[[nodiscard]] inline std::int64_t grid_point_before(std::int64_t time, std::int64_t step, std::int64_t offset) {
  const std::int64_t past = ((time % step + step) % step - offset + step) % step;
  return earlier_by(time, static_cast<std::uint64_t>(past));
}

}  // namespace varpulis::ops
