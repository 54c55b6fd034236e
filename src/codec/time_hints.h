#pragma once
// What might be the time of events that have none, with the options that would take it.
#include <span>
#include <string>
#include <string_view>

#include "codec/event_sample.h"

namespace varpulis::codec {

/// "if it is in `a.ts`, add --time-field a.ts; if in ...", for the likeliest few; empty: no field looks like a time. `records` is the list that
/// the events are taken from, as --records names it, or empty. Where a time `is_needed`, small numbers with a usual name are named too.
[[nodiscard]] std::string time_hints(std::span<const SampledEvent* const> events, std::string_view records,
                                     bool is_needed);

/// The value of an option as a shell takes it.
[[nodiscard]] std::string option_value(std::string_view value);

}  // namespace varpulis::codec
