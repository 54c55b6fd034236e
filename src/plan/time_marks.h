#pragma once
// A time mark advances the stream time of an input type without a row. It stands for events that an upstream pipeline
// has filtered out. In an epoch it is an event without fields, of a type that no stream reads.

#include <string>
#include <string_view>
#include <vector>

#include "plan/plan.h"

namespace varpulis::plan {

/// The marks for `T` have the type `time_mark_prefix + T`.
inline constexpr std::string_view time_mark_prefix = "\x1ftime of ";

/// Makes all streams that these types reach follow their marks.
void add_time_marks(Plan& plan, const std::vector<std::string>& types);
/// The types that add_time_marks() was given.
[[nodiscard]] std::vector<std::string> time_marked_types(const Plan& plan);
[[nodiscard]] bool has_time_marks(const Stage& stage);

}  // namespace varpulis::plan
