#pragma once
#include "base/time.h"

namespace varpulis::runtime {

/// a + b without overflow, b >= 0.
[[nodiscard]] inline EventTime plus(EventTime a, std::int64_t b) {
  return a.ns > EventTime::max().ns - b ? EventTime::max() : EventTime{a.ns + b};
}
/// a - b without overflow, b >= 0.
[[nodiscard]] inline EventTime minus(EventTime a, std::int64_t b) {
  return a.ns < EventTime::min().ns + b ? EventTime::min() : EventTime{a.ns - b};
}

}  // namespace varpulis::runtime
