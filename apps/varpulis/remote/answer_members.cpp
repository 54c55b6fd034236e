#include "apps/varpulis/remote/answer_members.h"

#include <cctype>

#include "data/text.h"

namespace varpulis::app {
namespace {

const data::Value* member_of_kind(const data::Map& answer, std::string_view name, data::Kind kind) {
  const data::Value* const value = answer.find(name);
  return value != nullptr && value->kind() == kind ? value : nullptr;
}

}  // namespace

std::string text_member(const data::Map& answer, std::string_view name) {
  const data::Value* const value = member_of_kind(answer, name, data::Kind::text);
  return value == nullptr ? std::string() : std::string(value->as_text());
}

std::int64_t number_member(const data::Map& answer, std::string_view name) {
  const data::Value* const value = member_of_kind(answer, name, data::Kind::integer);
  return value == nullptr ? 0 : value->as_integer();
}

bool truth_member(const data::Map& answer, std::string_view name) {
  const data::Value* const value = member_of_kind(answer, name, data::Kind::boolean);
  return value != nullptr && value->as_boolean();
}

std::optional<data::Map> object_member(const data::Map& answer, std::string_view name) {
  const data::Value* const value = member_of_kind(answer, name, data::Kind::map);
  return value == nullptr ? std::nullopt : std::optional(value->as_map());
}

std::vector<data::Map> objects_member(const data::Map& answer, std::string_view name) {
  std::vector<data::Map> objects;
  if (const data::Value* const list = member_of_kind(answer, name, data::Kind::array)) {
    for (const data::Value& each : list->as_array()) {
      if (each.kind() == data::Kind::map) objects.push_back(each.as_map());
    }
  }
  return objects;
}

std::vector<std::string> texts_member(const data::Map& answer, std::string_view name) {
  std::vector<std::string> texts;
  if (const data::Value* const list = member_of_kind(answer, name, data::Kind::array)) {
    for (const data::Value& each : list->as_array()) {
      if (each.kind() == data::Kind::text) texts.emplace_back(each.as_text());
    }
  }
  return texts;
}

std::string json_quoted(std::string_view text) {
  std::string json;
  data::append_json_text(json, text);
  return json;
}

std::string json_lines_of(const std::vector<data::Map>& objects) {
  std::string out;
  data::JsonLosses losses;
  for (const data::Map& each : objects) {
    data::append_json(out, data::Value::map(each), losses);
    out += '\n';
  }
  return out;
}

std::string path_part(std::string_view text) {
  std::string part;
  for (const char c : text) {
    const auto byte = static_cast<unsigned char>(c);
    if (byte < 0x80 && (std::isalnum(byte) != 0 || c == '-' || c == '_')) part += c;
    else part += fmt::format("%{:02X}", byte);
  }
  return part;
}

}  // namespace varpulis::app
