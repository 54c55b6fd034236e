#pragma once
// Protobuf's wire format, without a schema.
#include "formats/shared/schema/cursor.h"
#include "formats/shared/types/logical_values.h"

namespace varpulis::protobuf {

enum class Wire : std::uint8_t { varint = 0, fixed64 = 1, sized = 2, fixed32 = 5 };

struct WireField {
  std::uint64_t number = 0;
  Wire wire = Wire::varint;
  std::uint64_t bits = 0;
  std::string_view bytes = {};
};

[[gnu::always_inline]] inline void take_content(schema::Cursor& from, WireField& field) {
  if (field.wire == Wire::varint) field.bits = from.varint();
  else if (field.wire == Wire::sized) field.bytes = from.bytes(from.varint());
  else if (field.wire == Wire::fixed64) field.bits = from.fixed<std::uint64_t>();
  else if (field.wire == Wire::fixed32) field.bits = from.fixed<std::uint32_t>();
  else from.fail("a field has an invalid wire type, or is a group");
}

/// False: the message has ended, or the cursor has failed.
[[gnu::always_inline]] inline bool take_field(schema::Cursor& from, WireField& field) {
  if (from.at == from.end) return false;
  const std::uint64_t tag = from.varint();
  field = {.number = tag >> 3U, .wire = static_cast<Wire>(tag & 7U)};
  if (field.number == 0) from.fail("a field has the number 0");
  take_content(from, field);
  return from.error == nullptr;
}

inline void append_content(std::string& out, const WireField& field) {
  if (field.wire == Wire::fixed64) return schema::append_fixed(out, field.bits);
  if (field.wire == Wire::fixed32) return schema::append_fixed(out, static_cast<std::uint32_t>(field.bits));
  schema::append_varint(out, field.wire == Wire::sized ? field.bytes.size() : field.bits);
  out += field.bytes;
}

inline void append_field(std::string& out, const WireField& field) {
  schema::append_varint(out, field.number << 3U | static_cast<unsigned>(field.wire));
  append_content(out, field);
}

[[nodiscard]] inline double float_of_bits(std::uint64_t bits) {
  return codec::widen_float(std::bit_cast<float>(static_cast<std::uint32_t>(bits)));
}

}  // namespace varpulis::protobuf
