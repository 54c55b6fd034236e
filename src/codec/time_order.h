#pragma once
// Whether the times of an input are in one order, and in which.
#include <cstdint>
#include <optional>
#include <span>

#include "base/time.h"

namespace varpulis::codec {

/// The steps from each time of an input to the next one. Equal times make no step.
struct StepCounts {
  std::uint64_t forward = 0, back = 0;

  void add(EventTime before, EventTime time) {
    forward += time > before ? 1U : 0U;
    back += time < before ? 1U : 0U;
  }
  /// Newest first: at least four of five steps go back. The others begin the next account of a statement.
  [[nodiscard]] bool runs_backwards() const { return back > 0 && forward * 4 <= back; }
};

/// The share of steps that go in the main direction, above 0 and up to 1, where the times are in nearly one order, rising or falling, and
/// at least three of them differ. Nearly: long runs, as of a file that is sorted by case, or small swaps, as a network makes them.
/// Cost: quadratic where there are swaps; it is meant for a sample.
[[nodiscard]] std::optional<double> orderliness(std::span<const EventTime> times);

}  // namespace varpulis::codec
