#pragma once
#include "formats/shared/table/random_access_file.h"
#include "formats/shared/table/table_file.h"

namespace varpulis::formats::arrow {

/// Opens an Arrow IPC file or stream. Memory: the selected columns of one record batch, and their dictionaries.
[[nodiscard]] Result<std::shared_ptr<codec::TableFile>> open_table(codec::RandomAccessPtr file);

}  // namespace varpulis::formats::arrow
