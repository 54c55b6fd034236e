#pragma once
// Avro schemas of output rows. Every field is a union with null, and has the default null.
#include "formats/avro/types.h"

namespace varpulis::avro {

[[nodiscard]] std::string derive_schema(const schema::RowType& type);
/// The reverse. None: derive_schema() did not write this type.
[[nodiscard]] std::optional<schema::RowType> row_type_of(const Type& record);

}  // namespace varpulis::avro
