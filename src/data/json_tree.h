#pragma once
// The parser of nlohmann::json, compiled once: each unit that instantiates it takes seconds longer.
#include <string_view>

#include <nlohmann/json_fwd.hpp>

namespace varpulis::data {

/// Invalid text gives a value for which is_discarded() is true.
[[nodiscard]] nlohmann::json json_tree(std::string_view text);
/// The same, with members in the order of the text.
[[nodiscard]] nlohmann::ordered_json ordered_json_tree(std::string_view text);
[[nodiscard]] bool is_valid_json(std::string_view text);

}  // namespace varpulis::data
