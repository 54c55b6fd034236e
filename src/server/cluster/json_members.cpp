#include "server/cluster/json_members.h"

#include <nlohmann/json.hpp>

namespace varpulis::server {

Json json_in(std::string_view text) {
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

std::string json_text(const Json& value) { return value.dump(-1, ' ', false, Json::error_handler_t::replace); }

Json member(const Json& object, std::string_view name) {
  const auto found = object.find(name);
  return found == object.end() ? Json() : *found;
}

std::string text_member(const Json& object, std::string_view name) {
  const auto found = object.find(name);
  return found != object.end() && found->is_string() ? found->get<std::string>() : std::string();
}

std::uint64_t count_member(const Json& object, std::string_view name, std::uint64_t otherwise) {
  const auto found = object.find(name);
  return found != object.end() && found->is_number_unsigned() ? found->get<std::uint64_t>() : otherwise;
}

Json list_member(const Json& object, std::string_view name) {
  const auto found = object.find(name);
  return found != object.end() && found->is_array() ? *found : Json::array();
}

}  // namespace varpulis::server
