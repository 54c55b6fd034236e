#include "formats/protobuf/encoder.h"

#include <charconv>

#include "data/typed_text.h"
#include "formats/protobuf/well_known.h"
#include "formats/shared/schema/document.h"
#include "formats/shared/schema/logical_types.h"

namespace varpulis::protobuf {
namespace {

std::optional<std::uint64_t> integer_bits(FieldType type, const data::Value& value) {
  using enum FieldType;
  std::int64_t min = INT64_MIN, max = INT64_MAX;
  if (type == uint64 || type == fixed64) {
    const std::string_view digits = data::is_wide_integer(value) ? value.as_text() : "";
    if (std::uint64_t wide = 0; std::from_chars(digits.data(), digits.data() + digits.size(), wide).ec == std::errc())
      return wide;
    if (value.kind() == data::Kind::real && value.as_real() >= 0x1p63 && value.as_real() < 0x1p64)
      return static_cast<std::uint64_t>(value.as_real());
    min = 0;
  } else if (type != int64 && type != sint64 && type != sfixed64) {
    min = type == uint32 || type == fixed32 ? 0 : INT32_MIN;
    max = min + UINT32_MAX;
  }
  const std::optional<std::int64_t> number = schema::integer_in(value, min, max);
  if (!number) return std::nullopt;
  const auto bits = static_cast<std::uint64_t>(*number);
  return type == sint32 || type == sint64 ? (bits << 1U) ^ (*number < 0 ? UINT64_MAX : 0) : bits;
}

std::optional<std::uint64_t> scalar_bits(const Field& field, const data::Value& value) {
  if (field.type == FieldType::float64) {
    const std::optional<double> number = schema::double_in(value);
    return number ? std::optional(std::bit_cast<std::uint64_t>(*number)) : std::nullopt;
  }
  if (field.type == FieldType::float32) {
    const std::optional<float> number = schema::float_in(value);
    return number ? std::optional<std::uint64_t>(std::bit_cast<std::uint32_t>(*number)) : std::nullopt;
  }
  if (field.type == FieldType::boolean)
    return value.kind() == data::Kind::boolean ? std::optional(value.bits()) : std::nullopt;
  if (field.symbols != nullptr && value.kind() == data::Kind::text) {
    for (const auto& [number, symbol] : *field.symbols) {
      if (symbol == value.as_text()) return static_cast<std::uint64_t>(number);
    }
  }
  return integer_bits(field.type, value);
}

struct FieldEncoder {
  /// Without a tag if the field is packed.
  Result<void> append_item(const data::Value& value, std::string& out) const {
    std::optional<std::string> bytes;
    std::optional<std::uint64_t> bits;
    if (field.message != nullptr) {
      const data::Value fields = fields_for(*field.message, value);
      if (fields.kind() != data::Kind::map) return schema::misfit(name, value, field.message->name);
      VARPULIS_CHECK(encode_message(*field.message, fields.as_map(), bytes.emplace(), depth + 1));
    } else if (field.wire == Wire::sized) {
      bytes = field.type == FieldType::string ? schema::string_in(value) : schema::bytes_in(value);
    } else {
      bits = scalar_bits(field, value);
    }
    if (!bytes && !bits) return schema::misfit(name, value, fmt::format("the Protobuf type {}", type_name(field.type)));
    WireField wire{.number = field.number, .wire = field.wire, .bits = bits.value_or(0)};
    if (bytes) wire.bytes = *bytes;
    if (field.is_packed) append_content(out, wire);
    else append_field(out, wire);
    return {};
  }

  Result<void> append_entry(const std::string& key, const data::Value& value, std::string& out) const {
    const Field& key_field = field.message->fields[0];
    std::string entry;
    WireField natural{.number = key_field.number, .wire = key_field.wire};
    const auto [end, error] = std::from_chars(key.data(), key.data() + key.size(), natural.bits);
    if ((key_field.type == FieldType::uint64 || key_field.type == FieldType::fixed64) && error == std::errc() &&
        end == key.data() + key.size()) {
      append_field(entry, natural);  // exact beyond 2^63
    } else {
      const data::Value typed = key_field.wire == Wire::sized ? data::Value::text(key) : schema::parse_document(key);
      VARPULIS_CHECK(FieldEncoder{key_field, name, depth}.append_item(typed, entry));
    }
    VARPULIS_CHECK(FieldEncoder{field.message->fields[1], name, depth}.append_item(value, entry));
    append_field(out, {.number = field.number, .wire = Wire::sized, .bytes = entry});
    return {};
  }

  Result<void> append(const data::Value& value, std::string& out) const {
    if (!field.is_repeated) return append_item(value, out);
    if (value.kind() != (field.is_map ? data::Kind::map : data::Kind::array))
      return schema::misfit(name, value, field.is_map ? "a map" : "an array");
    if (field.is_map) {
      for (const auto& [key, item] : value.as_map().entries()) VARPULIS_CHECK(append_entry(key, item, out));
      return {};
    }
    std::string packed;
    for (const data::Value& item : value.as_array()) VARPULIS_CHECK(append_item(item, field.is_packed ? packed : out));
    if (!packed.empty()) append_field(out, {.number = field.number, .wire = Wire::sized, .bytes = packed});
    return {};
  }

  const Field& field;
  std::string_view name;
  std::size_t depth;
};

}  // namespace

Result<void> encode_message(const Message& message, const data::Map& fields, std::string& out, std::size_t depth) {
  if (depth > schema::nesting_max)
    return Error(ErrorCode::limit_exceeded, fmt::format("{} is nested more than 100 levels deep", message.name));
  for (const auto& [name, value] : fields.entries()) {
    // Protobuf does not distinguish an empty array from an absent one.
    const bool is_empty = value.is_absent() || (value.kind() == data::Kind::array && value.as_array().empty());
    if (!is_empty && std::ranges::find(message.labels, name) == message.labels.end())
      return schema::unknown_field(message.name, name);
  }
  std::int64_t last_oneof = -1;
  for (const Field& field : message.fields) {
    const std::string& name = message.labels[field.index];
    const data::Value* const value = fields.find(name);
    if (value == nullptr || value->is_absent()) {
      if (field.is_required) return schema::misfit(name, {}, "one, because it is required");
      continue;
    }
    if (field.oneof >= 0 && std::exchange(last_oneof, field.oneof) == field.oneof)
      return schema::misfit(name, *value, "none, because another member of its oneof is set");
    VARPULIS_CHECK(FieldEncoder{field, name, depth}.append(*value, out));
  }
  return {};
}

}  // namespace varpulis::protobuf
