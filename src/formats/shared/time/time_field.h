#pragma once
// Which field holds the time of events that have none in `timestamp`, where no option says it. In this order:
//  1. a field with a usual name (`time`, `ts`, `date`) that holds times;
//  2. the field whose texts, never bare numbers, are moments in nearly one order (time_order.h);
//  3. a field with a likely name (`created`, `when`) that holds times.
// Of several the best ordered counts, then the first. A date and a time of day beside it are one time.
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "formats/shared/time/event_sample.h"

namespace varpulis::codec {

struct TimeField {
  std::string place;                // as --time-field names it
  std::vector<std::string> others;  // that hold times, too
};

/// `times` has what is known of the input, such as when it was written.
[[nodiscard]] std::optional<TimeField> find_time_field(std::span<const SampledEvent* const> events,
                                                       const TimeSpelling& spelling, const InputTimes& times,
                                                       bool detects_layouts = false);

}  // namespace varpulis::codec
