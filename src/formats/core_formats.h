#pragma once
// The formats that detection falls back on, and that are read and written without a Catalog.
#include "codec/format.h"

namespace varpulis::codec {

[[nodiscard]] const FormatDescriptor& evt_format();
[[nodiscard]] const FormatDescriptor& json_lines_format();
[[nodiscard]] const FormatDescriptor& json_format();
[[nodiscard]] const FormatDescriptor& nested_json_format();
[[nodiscard]] const FormatDescriptor& csv_format();
[[nodiscard]] const FormatDescriptor& lines_format();

/// Only these formats. Catalog::formats() has all, and has these at the same addresses.
[[nodiscard]] const FormatRegistry& core_formats();
[[nodiscard]] inline const FormatRegistry& or_core_formats(const FormatRegistry* formats) {
  return formats != nullptr ? *formats : core_formats();
}

}  // namespace varpulis::codec
