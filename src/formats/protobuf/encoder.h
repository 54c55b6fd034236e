#pragma once
#include "formats/protobuf/types.h"

namespace varpulis::protobuf {

/// Null fields are omitted. Errors: a value does not fit its field.
[[nodiscard]] Result<void> encode_message(const Message& message, const data::Map& fields, std::string& out,
                                          std::size_t depth = 0);

}  // namespace varpulis::protobuf
