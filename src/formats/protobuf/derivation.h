#pragma once
// Protobuf schemas of output rows. A field keeps its number, unless it changes from int64 to double.
#include "formats/protobuf/types.h"

namespace varpulis::protobuf {

/// Errors: an array or map directly contains another.
[[nodiscard]] Result<std::string> derive_schema(const schema::RowType& type);
/// The reverse. None: derive_schema() did not write this message.
[[nodiscard]] std::optional<schema::RowType> row_type_of(const Message& message);

}  // namespace varpulis::protobuf
