#include "codec/format.h"
#include "formats/arrow/reader.h"
#include "formats/arrow/writer.h"

namespace varpulis::formats {
namespace {

bool begins_like_arrow(std::string_view front) {
  return front.starts_with(std::string_view("ARROW1\0\0", 8)) ||
         (front.starts_with("\xff\xff\xff\xff") && front.size() > 8 && front[7] == 0);
}

}  // namespace

codec::FormatDescriptor arrow_format() {
  return {
      .name = "arrow",
      .summary = "Apache Arrow IPC, as a file (Feather version 2) or a stream.",
      .extensions = {".arrow", ".arrows", ".feather"},
      .detection = {.stage = codec::DetectionStage::bytes, .priority = 1, .matches = &begins_like_arrow},
      .is_binary = true,
      .is_table = true,
      .open_table = &arrow::open_table,
      .media_type = "application/vnd.apache.arrow.file",
      .make_table_writer = &make_arrow_writer,
      .has_timestamp_units = true,
  };
}

}  // namespace varpulis::formats
