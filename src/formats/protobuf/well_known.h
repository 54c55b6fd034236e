#pragma once
// Converts well-known message types to plain values and back.
#include "formats/protobuf/types.h"

namespace varpulis::protobuf {

/// By name and field types, so that the conversions can rely on the fields.
[[nodiscard]] WellKnown well_known_kind(const Message& message);
/// Sets the value of a message from its fields: a map, unless the type is well known.
void set_message(const Message& message, std::span<const schema::Cell> fields, schema::Cursor& from,
                 schema::Cell& cell);
/// The reverse. The result is not a map if the value does not fit.
[[nodiscard]] data::Value fields_for(const Message& message, const data::Value& value);

}  // namespace varpulis::protobuf
