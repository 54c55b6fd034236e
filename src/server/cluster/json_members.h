#pragma once
// Reading JSON with lists and objects in it. A member that is missing, or of another kind, is empty.
#include <string>
#include <string_view>

#include <nlohmann/json_fwd.hpp>

namespace varpulis::server {

using Json = nlohmann::json;

/// Null: it is no JSON, or is nested too deeply.
[[nodiscard]] Json json_in(std::string_view text);
[[nodiscard]] std::string json_text(const Json& value);

[[nodiscard]] Json member(const Json& object, std::string_view name);
[[nodiscard]] std::string text_member(const Json& object, std::string_view name);
[[nodiscard]] std::uint64_t count_member(const Json& object, std::string_view name, std::uint64_t otherwise);
[[nodiscard]] Json list_member(const Json& object, std::string_view name);

}  // namespace varpulis::server
