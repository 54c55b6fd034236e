#include "server/body.h"

#include <algorithm>

#include <nlohmann/json.hpp>

#include "codec/bad_record.h"
#include "data/json_tree.h"

namespace varpulis::server {
namespace {

/// Values are written as text by functions that call themselves for each level.
constexpr std::size_t depth_max = 100;

std::string_view words(Shape::Kind kind) {
  switch (kind) {
    case Shape::Kind::text: return "a string";
    case Shape::Kind::integer: return "an integer";
    case Shape::Kind::count: return "a non-negative integer";
    case Shape::Kind::number: return "a number";
    case Shape::Kind::boolean: return "a boolean";
    case Shape::Kind::time: return "a timestamp such as 2026-03-02T09:00:00Z";
    case Shape::Kind::list: return "an array";
    case Shape::Kind::object: return "an object";
    case Shape::Kind::any:
    case Shape::Kind::choice:
    case Shape::Kind::named: break;
  }
  return "something else";
}

bool is_of_kind(const nlohmann::json& value, Shape::Kind kind) {
  switch (kind) {
    case Shape::Kind::text:
    case Shape::Kind::time: return value.is_string();
    case Shape::Kind::integer: return value.is_number_integer();
    case Shape::Kind::count: return value.is_number_integer() && (value.is_number_unsigned() || value.get<std::int64_t>() >= 0);
    case Shape::Kind::number: return value.is_number();
    case Shape::Kind::boolean: return value.is_boolean();
    case Shape::Kind::list: return value.is_array();
    case Shape::Kind::object: return value.is_object();
    case Shape::Kind::any:
    case Shape::Kind::choice:
    case Shape::Kind::named: break;
  }
  return true;
}

/// Reports only the type, because the value may be a password.
std::string describe_json_value(const nlohmann::json& value) {
  if (value.is_null()) return "null";
  if (value.is_number_float()) return "a floating-point number";
  if (value.is_number_integer()) return value.is_number_unsigned() ? "an integer" : "a negative integer";
  return fmt::format("{} {}", value.is_structured() ? "an" : "a", value.type_name());
}

Error invalid_body_field(std::string_view path, std::string_view expected, std::string_view got) {
  return {ErrorCode::invalid_data,
          fmt::format("Invalid request body: field `{}` must be {}, got {}", path, expected, got)};
}

Error wrong_field_type(std::string_view path, Shape::Kind expected, const nlohmann::json& value) {
  return invalid_body_field(path, words(expected), describe_json_value(value));
}

Result<void> check_value(const nlohmann::json& value, const Shape& shape, const std::string& path) {
  if (!is_of_kind(value, shape.kind)) return wrong_field_type(path, shape.kind, value);
  if (shape.maximum != 0 && value.get<std::uint64_t>() > shape.maximum)
    return invalid_body_field(path, fmt::format("at most {}", shape.maximum),
                              fmt::to_string(value.get<std::uint64_t>()));
  if (shape.kind == Shape::Kind::named) {
    const auto named = std::ranges::find(named_shapes(), shape.name, &NamedShape::name);
    VARPULIS_TRY(const Shape meant, Shape::parse(named->text));
    return check_value(value, meant, path);
  }
  if (shape.kind == Shape::Kind::choice && (!value.is_string() || std::ranges::find(shape.choices, value.get<std::string>()) == shape.choices.end())) {
    const std::string got = value.is_string() ? fmt::format("\"{}\"", codec::excerpt(value.get<std::string>()))
                                              : describe_json_value(value);
    return invalid_body_field(path, fmt::format("one of {}", fmt::join(shape.choices, ", ")), got);
  }
  if (shape.kind == Shape::Kind::list) {
    for (std::size_t i = 0; i < value.size(); ++i) VARPULIS_CHECK(check_value(value[i], shape.element.front(), fmt::format("{}[{}]", path, i)));
  }
  for (const Shape::Member& member : shape.members) {
    const auto found = value.find(member.name);
    const std::string name = path.empty() ? member.name : fmt::format("{}.{}", path, member.name);
    const bool is_given = found != value.end() && !found->is_null();
    if (is_given) VARPULIS_CHECK(check_value(*found, member.shape, name));
    else if (!member.is_optional) return Error(ErrorCode::invalid_data, fmt::format("Invalid request body: missing field `{}`", name));
  }
  return {};
}

}  // namespace

bool is_too_deep(std::string_view json) {
  std::size_t depth = 0;
  bool is_in_text = false;
  for (std::size_t i = 0; i < json.size(); ++i) {
    const char c = json[i];
    if (c == '"') is_in_text = !is_in_text;
    else if (is_in_text) i += c == '\\' ? 1 : 0;
    else if ((c == '{' || c == '[') && ++depth > depth_max) return true;
    else if ((c == '}' || c == ']') && depth > 0) --depth;
  }
  return false;
}

struct Body::Document {
  nlohmann::json json;
};

Result<void> Body::check(const Shape& shape) const { return check_value(document_->json, shape, {}); }

Result<Body> Body::parse(std::string_view text) {
  if (is_too_deep(text))
    return Error(ErrorCode::invalid_data,
                 fmt::format("Invalid request body: objects and arrays are nested more than {} "
                             "levels deep",
                             depth_max));
  auto document = std::make_shared<Document>();
  document->json = data::json_tree(text);
  if (document->json.is_discarded())
    return Error(ErrorCode::invalid_data,
                 "Invalid request body: not valid JSON. Hint: send a JSON object, and "
                 "check its quoting");
  if (!document->json.is_object())
    return Error(ErrorCode::invalid_data, fmt::format("Invalid request body: expected a JSON object, got {}",
                                                      describe_json_value(document->json)));
  Body body;
  body.document_ = std::move(document);
  return body;
}

Result<std::optional<std::string>> Body::text_if_given(std::string_view name) const {
  const auto member = document_->json.find(name);
  if (member == document_->json.end() || member->is_null()) return std::optional<std::string>();
  if (!member->is_string()) return wrong_field_type(name, Shape::Kind::text, *member);
  return std::optional(member->get<std::string>());
}

Result<std::string> Body::text(std::string_view name) const {
  VARPULIS_TRY(std::optional<std::string> given, text_if_given(name));
  if (!given) return Error(ErrorCode::invalid_data, fmt::format("Invalid request body: missing field `{}`", name));
  return std::move(*given);
}

Result<std::optional<std::int64_t>> Body::number_if_given(std::string_view name) const {
  const auto member = document_->json.find(name);
  if (member == document_->json.end() || member->is_null()) return std::optional<std::int64_t>();
  if (!member->is_number_integer()) return wrong_field_type(name, Shape::Kind::integer, *member);
  if (member->is_number_unsigned() && member->get<std::uint64_t>() > std::uint64_t{INT64_MAX})
    return invalid_body_field(name, fmt::format("at most {}", INT64_MAX), member->dump());
  return std::optional(member->get<std::int64_t>());
}

Result<std::optional<bool>> Body::truth_if_given(std::string_view name) const {
  const auto member = document_->json.find(name);
  if (member == document_->json.end() || member->is_null()) return std::optional<bool>();
  if (!member->is_boolean()) return wrong_field_type(name, Shape::Kind::boolean, *member);
  return std::optional(member->get<bool>());
}

Result<std::vector<std::string>> Body::texts_if_given(std::string_view name) const {
  const auto member = document_->json.find(name);
  std::vector<std::string> texts;
  if (member == document_->json.end() || member->is_null()) return texts;
  if (!member->is_array()) return wrong_field_type(name, Shape::Kind::list, *member);
  for (const auto& each : *member) {
    if (!each.is_string()) return wrong_field_type(fmt::format("{}[{}]", name, texts.size()), Shape::Kind::text, each);
    texts.push_back(each.get<std::string>());
  }
  return texts;
}

Result<std::vector<Body>> Body::objects_if_given(std::string_view name) const {
  const auto member = document_->json.find(name);
  std::vector<Body> objects;
  if (member == document_->json.end() || member->is_null()) return objects;
  if (!member->is_array()) return wrong_field_type(name, Shape::Kind::list, *member);
  for (const auto& each : *member) {
    if (!each.is_object())
      return wrong_field_type(fmt::format("{}[{}]", name, objects.size()), Shape::Kind::object, each);
    objects.emplace_back().document_ = std::make_shared<const Document>(each);
  }
  return objects;
}

std::string Body::json(std::string_view name) const {
  const auto member = document_->json.find(name);
  return member == document_->json.end() ? std::string() : member->dump();
}

}  // namespace varpulis::server
