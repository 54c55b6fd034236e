#pragma once
// Protobuf message types. The plugin in clients/protobuf parses schemas, and returns this definition:
//
//   {"path": [index of the selected message at each level], "top": [message index],
//    "messages": [{"name", "nested": [message index], "fields": [field]}], "enums": [{"values": [{"name", "number"}]}]}
//
// A field has "name", "number" and "type". It may have the flags "repeated", "map", "packed" and "required", the
// indexes "message", "enum" and "oneof", and a "default", which is a string or the bits of a number.
#include <map>

#include "formats/protobuf/wire.h"
#include "formats/shared/schema/language.h"

namespace varpulis::protobuf {

/// Numbered as in descriptor.proto.
enum class FieldType : std::uint8_t {
  float64 = 1,
  float32,
  int64,
  uint64,
  int32,
  fixed64,
  fixed32,
  boolean,
  string,
  group,
  message,
  bytes,
  uint32,
  enumeration,
  sfixed32,
  sfixed64,
  sint32,
  sint64,
};
[[nodiscard]] std::string_view type_name(FieldType type);

/// Messages that events hold as plain values. A wrapper has one field; `Struct` and `ListValue` are wrappers.
enum class WellKnown : std::uint8_t { none, timestamp, duration, wrapper, json_value, decimal };

struct Message;
using Symbols = std::map<std::int64_t, std::string>;

struct Field {
  std::uint32_t number = 0, index = 0;
  FieldType type = FieldType::int64;
  Wire wire = Wire::varint;
  bool is_repeated = false, is_map = false, is_packed = false, is_required = false;
  bool is_composite = false;  // repeated, or a message
  // The encoded tag of a scalar outside a oneof, if it has one or two bytes. The defaults match nothing.
  std::uint8_t tag_bytes = 0;
  std::uint16_t tag = 1, tag_mask = 0;
  std::int64_t oneof = -1;
  const Message* message = nullptr;
  const Symbols* symbols = nullptr;
  schema::Cell absent = {};  // its value in a message that lacks it; never Cell::Kind::value
};

struct Message final : schema::RecordType {
  [[nodiscard]] std::span<const std::string> names() const override { return labels; }
  void decode(schema::Cursor& from, std::span<schema::Cell> cells) const override;
  [[nodiscard]] const Field* find(std::uint64_t number) const {
    if (number - 1 < fields.size() && fields[number - 1].number == number) return &fields[number - 1];
    const auto found = by_number.find(number);
    return found == by_number.end() ? nullptr : &fields[found->second];
  }

  std::string name;
  std::vector<Field> fields;
  std::vector<std::string> labels;
  std::map<std::uint64_t, std::size_t> by_number;
  std::vector<std::size_t> composites;  // indexes of fields
  std::vector<const Message*> nested;
  std::size_t cost = 0;  // for Cursor::charge()
  bool has_irregular_default = false;
  WellKnown well_known = WellKnown::none;
};

/// Owns what fields and messages point to.
class Types {
 public:
  Types() = default;
  Types(const Types&) = delete;
  Types& operator=(const Types&) = delete;

  /// Validates the definition, because recordings from elsewhere contain one.
  [[nodiscard]] Result<void> load(std::string_view definition);

  std::vector<const Message*> top;
  std::vector<std::int64_t> path;
  const Message* selected = nullptr;

 private:
  [[nodiscard]] bool load_field(Message& message, const data::Value& json) const;
  [[nodiscard]] bool load_list(std::span<const data::Value> indexes, std::vector<const Message*>& list) const;
  [[nodiscard]] bool load_messages();
  [[nodiscard]] bool load_selection();

  data::Value document_;  // holds the default strings
  std::vector<Message> messages_;
  std::vector<Symbols> enums_;
};

}  // namespace varpulis::protobuf
