#pragma once
// Turns an aggregate of ints and floats into one that follows data/quantity.h: it takes amounts and durations too, and texts alone give null.
#include <functional>

#include "functions/vocabulary.h"
#include "functions/window/number_aggregate.h"

namespace varpulis::functions {

/// What an aggregate makes of durations, which it gets as nanoseconds.
enum class OfDurations : std::uint8_t {
  duration,
  number,
  number_of_last,  // a number that is about the last row, and null unless that is a duration
};

[[nodiscard]] std::unique_ptr<catalog::Accumulator> of_quantities(std::unique_ptr<catalog::Accumulator> of_numbers,
                                                                  OfDurations result = OfDurations::duration);

/// As long as no text and no duration has come, it costs an epoch one look at the column, and stores what `make()` does.
[[nodiscard]] std::unique_ptr<catalog::WindowedAggregate> windows_of_quantities(
    std::function<std::unique_ptr<NumberAggregate>()> make, bool sliding, OfDurations result = OfDurations::duration);

}  // namespace varpulis::functions
