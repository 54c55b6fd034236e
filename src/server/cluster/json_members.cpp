#include "server/cluster/json_members.h"

#include <nlohmann/json.hpp>

#include "data/json_tree.h"
#include "server/body.h"

namespace varpulis::server {

Json json_in(std::string_view text) {
  Json value = is_too_deep(text) ? Json() : data::json_tree(text);
  return value.is_discarded() ? Json() : std::move(value);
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
