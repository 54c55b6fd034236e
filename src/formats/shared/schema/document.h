#pragma once
// JSON documents as values: schemas, registry responses and decoded records.
#include <span>
#include <string>

#include "data/value.h"

namespace varpulis::schema {

/// Missing: the text is not JSON, or exceeds 256 levels or 4096 members in an object.
[[nodiscard]] data::Value parse_document(std::string_view text);

// These accept any value, and return a missing or empty result if it has another kind.
[[nodiscard]] const data::Value& member_of(const data::Value& object, std::string_view name);
[[nodiscard]] std::string_view text_at(const data::Value& object, std::string_view name);
[[nodiscard]] std::span<const data::Value> items_at(const data::Value& object, std::string_view name);

enum class JsonStyle : std::uint8_t {
  plain,   // NaN is bare, so that the JSON decoder counts it
  event,   // the same with annotations (codec/annotation.h)
  tagged,  // for sinks: `{"$time": "..."}`, `{"$ns": 5}`, `{"$float": "nan"}`, and annotated wide integers
};
void append_document(std::string& json, const data::Value& value, JsonStyle style);
/// Without braces.
void append_members(std::string& json, const data::Map& members, JsonStyle style);
/// Reverses JsonStyle::tagged.
[[nodiscard]] data::Value untagged(const data::Value& value);

}  // namespace varpulis::schema
