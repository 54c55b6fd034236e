// `protobuf`: Protocol Buffers messages.
#include "codec/format.h"
#include "formats/protobuf/language.h"

namespace varpulis::formats {

codec::FormatDescriptor protobuf_format() {
  return {.name = "protobuf",
          .summary = "[Protocol Buffers](../guide/schemas.md) messages, with `schema_registry` or `schema`.",
          .is_binary = true,
          .schemas = &protobuf::language()};
}

}  // namespace varpulis::formats
