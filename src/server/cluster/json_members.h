#pragma once
// Reading JSON with lists and objects in it. A member that is missing, or of another kind, is empty.
#include <string>
#include <string_view>

#include <nlohmann/json.hpp>

namespace varpulis::server {

using Json = nlohmann::json;

/// Null: it is no JSON, or is nested too deeply.
[[nodiscard]] inline Json json_in(std::string_view text) {
  constexpr int depth_max = 64;
  bool is_too_deep = false;
  Json value = Json::parse(
      text,
      [&is_too_deep](int depth, Json::parse_event_t /*event*/, Json& /*parsed*/) {
        return !(is_too_deep = is_too_deep || depth > depth_max);
      },
      false);
  return value.is_discarded() || is_too_deep ? Json() : value;
}
[[nodiscard]] inline std::string json_text(const Json& value) {
  return value.dump(-1, ' ', false, Json::error_handler_t::replace);
}

[[nodiscard]] inline Json member(const Json& object, std::string_view name) {
  const auto found = object.find(name);
  return found == object.end() ? Json() : *found;
}
[[nodiscard]] inline std::string text_member(const Json& object, std::string_view name) {
  const auto found = object.find(name);
  return found != object.end() && found->is_string() ? found->get<std::string>() : std::string();
}
[[nodiscard]] inline std::uint64_t count_member(const Json& object, std::string_view name, std::uint64_t otherwise) {
  const auto found = object.find(name);
  return found != object.end() && found->is_number_unsigned() ? found->get<std::uint64_t>() : otherwise;
}
[[nodiscard]] inline Json list_member(const Json& object, std::string_view name) {
  const auto found = object.find(name);
  return found != object.end() && found->is_array() ? *found : Json::array();
}

}  // namespace varpulis::server
