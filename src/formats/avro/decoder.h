#pragma once
// Decodes Avro's binary encoding.
#include "formats/avro/types.h"

namespace varpulis::avro {

[[nodiscard, gnu::always_inline]] inline std::int64_t take_long(schema::Cursor& from) {
  return schema::from_zigzag(from.varint());
}
/// The branch of a union. Null: the cursor has failed.
[[nodiscard, gnu::always_inline]] inline const Type* take_branch(const Type& choice, schema::Cursor& from) {
  const auto index = static_cast<std::uint64_t>(take_long(from));
  if (index >= choice.children.size()) from.fail("a union index is out of range");
  return from.error == nullptr ? choice.children[index] : nullptr;
}
/// The kind of the values that are not null; of typed texts, that of the typed value. Missing: it varies.
[[nodiscard]] data::Kind decoded_kind(const Type& type);
void decode_value(const Type& type, schema::Cursor& from, schema::Cell& cell, std::size_t depth);

}  // namespace varpulis::avro
