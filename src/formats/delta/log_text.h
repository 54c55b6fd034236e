#pragma once
// The syntax that the logs of Delta Lake and Spark have in common.
#include <optional>

#include "base/result.h"
#include "data/value.h"

namespace varpulis::formats::delta {

/// Decodes `%2F`. The text stays as it is if the result is not UTF-8.
[[nodiscard]] std::string percent_decoded(std::string_view text);
/// None unless the text consists of digits and fits an int.
[[nodiscard]] std::optional<std::uint64_t> log_number(std::string_view digits);

/// These are missing or empty if `object` has no such member, or one of another type.
[[nodiscard]] const data::Value& member_of(const data::Value& object, std::string_view name);
[[nodiscard]] std::string_view text_member(const data::Value& object, std::string_view name);
[[nodiscard]] const data::Array& array_member(const data::Value& object, std::string_view name);

/// A line of a commit as a map, which is empty for an empty line.
[[nodiscard]] Result<data::Value> actions_of_line(std::string_view line);

[[nodiscard]] Error corrupt_log(std::string_view fault);

}  // namespace varpulis::formats::delta
