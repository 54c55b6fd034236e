#pragma once
#include "codec/format.h"

namespace varpulis::catalog {

/// Whether a source of this connector type decodes whole files of the format itself, and delivers their rows as JSON.
[[nodiscard]] inline bool reads_as_table(std::string_view connector_type, const codec::FormatDescriptor* format) {
  return format != nullptr && format->is_table && (connector_type == "file" || connector_type == "s3");
}

}  // namespace varpulis::catalog
