#pragma once
#include "formats/shared/table/random_access_file.h"
#include "formats/shared/table/table_file.h"

namespace varpulis::formats::parquet {

/// Reads the footer. Pages are read when a stream needs them.
[[nodiscard]] Result<std::shared_ptr<codec::TableFile>> open_table(codec::RandomAccessPtr file);

}  // namespace varpulis::formats::parquet
