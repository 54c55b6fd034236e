#pragma once
// The members of what a server has answered. One that is missing, or of another kind, is empty.
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "data/value.h"

namespace varpulis::app {

[[nodiscard]] std::string text_member(const data::Map& answer, std::string_view name);
[[nodiscard]] std::int64_t number_member(const data::Map& answer, std::string_view name);
[[nodiscard]] bool truth_member(const data::Map& answer, std::string_view name);
[[nodiscard]] std::optional<data::Map> object_member(const data::Map& answer, std::string_view name);
[[nodiscard]] std::vector<data::Map> objects_member(const data::Map& answer, std::string_view name);
[[nodiscard]] std::vector<std::string> texts_member(const data::Map& answer, std::string_view name);

/// As JSON.
[[nodiscard]] std::string json_quoted(std::string_view text);
[[nodiscard]] std::string json_lines_of(const std::vector<data::Map>& objects);
/// For the path of a request.
[[nodiscard]] std::string path_part(std::string_view text);

}  // namespace varpulis::app
