#pragma once
#include <fmt/format.h>

#include <algorithm>

#include "formats/shared/compression/block_compression.h"

namespace varpulis::codec {

/// A batch of a Parquet file, and an epoch of merged tables, ends at about this size.
inline constexpr std::size_t table_batch_bytes = 16U << 20U;

/// Limits the memory for all columns of a file together, because a wide file multiplies the limits of one column.
[[nodiscard]] inline Result<void> check_table_memory(std::uint64_t held_bytes, std::uint64_t file_bytes) {
  const std::uint64_t limit = std::clamp<std::uint64_t>(file_bytes * block_ratio_max, 512ULL << 20U, 4ULL << 30U);
  if (held_bytes <= limit) return {};
  return Error(ErrorCode::limit_exceeded,
               fmt::format("the columns together need at least {} bytes of memory, and the limit for this file is {}. "
                           "Hint: write smaller pages or batches, or use fewer columns",
                           held_bytes, limit));
}

}  // namespace varpulis::codec
