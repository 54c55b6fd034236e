#pragma once
#include <memory>

#include "formats/shared/table/table_writer.h"

namespace varpulis::formats {

/// Writes Parquet with plain encoding, zstd compression and statistics for each row group.
[[nodiscard]] std::unique_ptr<codec::TableWriter> make_parquet_writer();

}  // namespace varpulis::formats
