#include "formats/shared/schema/document.h"

#include <algorithm>
#include <cmath>

#include <fmt/format.h>

#include "base/json_writer.h"
#include "codec/annotation.h"
#include "codec/json_scanner.h"
#include "codec/padding.h"
#include "codec/utf8.h"
#include "data/text.h"
#include "data/typed_text.h"

namespace varpulis::schema {

data::Value parse_document(std::string_view text) {
  if (!codec::is_utf8(text)) return {};
  std::string line(text);
  std::ranges::replace_if(line, [](char c) { return c == '\n' || c == '\r'; }, ' ');
  codec::pad(line);
  const codec::EventLimits limits{
      .fields_max = 4096, .text_bytes_max = SIZE_MAX, .array_elements_max = SIZE_MAX, .depth_max = 256};
  codec::ReadCounts counts;
  codec::JsonScanner scanner(limits, counts);
  scanner.at = line.data();
  scanner.skip_space();
  data::Value value;
  if (!scanner.value(value, 1) || counts.values_too_deep + counts.fields_dropped > 0) return {};
  scanner.skip_space();
  return scanner.at == line.data() + text.size() ? value : data::Value();
}

const data::Value& member_of(const data::Value& object, std::string_view name) {
  static const data::Value missing;
  const data::Value* const found = object.kind() == data::Kind::map ? object.as_map().find(name) : nullptr;
  return found == nullptr ? missing : *found;
}

std::string_view text_at(const data::Value& object, std::string_view name) {
  const data::Value& value = member_of(object, name);
  return value.kind() == data::Kind::text ? value.as_text() : std::string_view("");
}

std::span<const data::Value> items_at(const data::Value& object, std::string_view name) {
  const data::Value& value = member_of(object, name);
  if (value.kind() != data::Kind::array) return {};
  return value.as_array();
}

void append_members(std::string& json, const data::Map& members, JsonStyle style) {
  const char* separator = "";
  for (const auto& [name, value] : members.entries()) {
    data::append_json_text(json += std::exchange(separator, ", "), name);
    append_document(json += ": ", value, style);
  }
}

void append_document(std::string& json, const data::Value& value, JsonStyle style) {
  const bool annotates = style == JsonStyle::event || (style == JsonStyle::tagged && data::is_wide_integer(value));
  if (annotates && codec::append_annotated(json, value)) return;
  if (value.kind() == data::Kind::map) {
    append_members(json += '{', value.as_map(), style);
    json += '}';
  } else if (value.kind() == data::Kind::array) {
    const char* separator = "";
    json += '[';
    for (const data::Value& item : value.as_array())
      append_document(json += std::exchange(separator, ", "), item, style);
    json += ']';
  } else if (value.kind() == data::Kind::real && !std::isfinite(value.as_real())) {
    json += style != JsonStyle::tagged ? "NaN" : JsonObject().set("$float", fmt::to_string(value.as_real())).text();
  } else if (value.kind() == data::Kind::timestamp && style == JsonStyle::tagged) {
    json += JsonObject().set("$time", format_time(value.as_time())).text();
  } else if (value.kind() == data::Kind::duration && style == JsonStyle::tagged) {
    json += JsonObject().set("$ns", value.as_integer()).text();
  } else {
    data::JsonLosses none;
    data::append_json(json, value, none);
  }
}

data::Value untagged(const data::Value& value) {
  if (value.kind() == data::Kind::array) {
    data::Array items;
    for (const data::Value& item : value.as_array()) items.push_back(untagged(item));
    return data::Value::array(std::move(items));
  }
  if (value.kind() != data::Kind::map) return value;
  if (value.as_map().size() == 1) {
    if (const auto time = parse_time(text_at(value, "$time"))) return data::Value::timestamp(*time);
    if (const data::Value& ns = member_of(value, "$ns"); ns.kind() == data::Kind::integer)
      return data::Value::duration(ns.bits());
    if (const auto number = codec::loose_number(text_at(value, "$float")); number && !number->is_integer)
      return data::Value::real(number->as_real());
  }
  data::Map members;
  for (const auto& [name, member] : value.as_map().entries()) members.set(name, untagged(member));
  return codec::resolve_annotation(data::Value::map(std::move(members)));
}

}  // namespace varpulis::schema
