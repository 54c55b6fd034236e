#pragma once
// Decodes Avro's binary encoding.
#include "formats/avro/types.h"

namespace varpulis::avro {

[[nodiscard]] inline std::int64_t take_long(schema::Cursor& from) { return schema::from_zigzag(from.varint()); }
/// The branch of a union. Null: the cursor has failed.
[[nodiscard]] const Type* take_branch(const Type& choice, schema::Cursor& from);
void decode_value(const Type& type, schema::Cursor& from, schema::Cell& cell, std::size_t depth);

}  // namespace varpulis::avro
