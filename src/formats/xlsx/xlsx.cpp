#include "codec/format.h"
#include "formats/xlsx/sheet.h"

namespace varpulis::formats {
namespace {

/// A ZIP archive stores the names of its members uncompressed.
bool begins_like_xlsx(std::string_view front) {
  const auto has = [front](std::string_view name) { return front.find(name) != std::string_view::npos; };
  return front.starts_with("PK\x03\x04") && (has("xl/") || has("[Content_Types].xml"));
}

}  // namespace

codec::FormatDescriptor xlsx_format() {
  return {
      .name = "xlsx",
      .summary = "Excel workbooks. `--sheet` selects one sheet, or all.",
      .extensions = {".xlsx", ".xlsm"},
      .detection = {.stage = codec::DetectionStage::bytes, .priority = 1, .matches = &begins_like_xlsx},
      .is_binary = true,
      .is_table = true,
      .sheet_as_csv = &xlsx::sheet_as_csv,
      .sheet_names = &xlsx::visible_sheets,
  };
}

}  // namespace varpulis::formats
