// `avro`: Apache Avro messages and container files.
#include "codec/format.h"
#include "formats/avro/container.h"
#include "formats/avro/language.h"

namespace varpulis::formats {

codec::FormatDescriptor avro_format() {
  return {
      .name = "avro",
      .summary = "[Apache Avro](../guide/schemas.md): container files, or messages with `schema_registry` or `schema`.",
      .extensions = {".avro"},
      .detection = {.stage = codec::DetectionStage::bytes,
                    .matches = [](std::string_view front) { return front.starts_with(avro::container_magic); }},
      .is_binary = true,
      .is_table = true,
      .open_rows = &avro::open_container,
      .schemas = &avro::language(),
      .media_type = "application/avro",
      .make_table_writer = &avro::make_container_writer};
}

}  // namespace varpulis::formats
