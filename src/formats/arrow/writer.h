#pragma once
#include <memory>

#include "formats/shared/table/table_writer.h"

namespace varpulis::formats {

/// Writes the Arrow IPC file format, uncompressed so that readers can map it into memory.
[[nodiscard]] std::unique_ptr<codec::TableWriter> make_arrow_writer();

}  // namespace varpulis::formats
