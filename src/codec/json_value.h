#pragma once
// JSON inside a string of an event.
#include <string_view>

#include "data/value.h"

namespace varpulis::codec {

/// The value that the whole text holds. Missing if it is not valid JSON, or has more levels, or more members in an object, than an event may have.
[[nodiscard]] data::Value parse_json(std::string_view text);
/// The same for a JSON object; other text is rejected by its first character.
[[nodiscard]] data::Value json_object_in(std::string_view text);
/// The same for an object of any depth. What is nested more deeply than an event may be is validated, and becomes null.
[[nodiscard]] data::Value json_object_outline(std::string_view text);

}  // namespace varpulis::codec
