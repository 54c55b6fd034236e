#pragma once
#include <cstdint>
#include <span>

namespace varpulis::data {

struct TimeSteps {
  std::uint64_t back = 0, forward = 0;
};

/// Counts the times that are earlier and later than their predecessor, which is `previous` for the first.
[[nodiscard]] TimeSteps count_time_steps(std::int64_t previous, std::span<const std::int64_t> times);

}  // namespace varpulis::data
