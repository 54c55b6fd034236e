#include "codec/format.h"
#include "formats/parquet/reader.h"
#include "formats/parquet/writer.h"

namespace varpulis::formats {
namespace {

/// A header line may begin with the same letters, but no control character follows them.
bool begins_like_parquet(std::string_view front) {
  if (!front.starts_with("PAR1") && !front.starts_with("PARE")) return false;
  return front.substr(0, 8).find_first_of(std::string_view("\x15\0", 2)) != std::string_view::npos;
}

}  // namespace

codec::FormatDescriptor parquet_format() {
  return {
      .name = "parquet",
      .summary = "Apache Parquet. See [Parquet, Arrow and Excel files](../guide/tables.md).",
      .extensions = {".parquet"},
      .detection = {.stage = codec::DetectionStage::bytes, .priority = 1, .matches = &begins_like_parquet},
      .is_binary = true,
      .is_table = true,
      .open_table = &parquet::open_table,
      .media_type = "application/vnd.apache.parquet",
      .make_table_writer = &make_parquet_writer,
      .has_timestamp_units = true,
  };
}

}  // namespace varpulis::formats
