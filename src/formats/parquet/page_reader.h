#pragma once
#include "formats/parquet/encodings.h"
#include "formats/shared/table/random_access_file.h"

namespace varpulis::formats::parquet {

struct Page {
  PageHeader header;
  PagePtr bytes;  // uncompressed
};

/// Reads, verifies and decompresses the pages of a column chunk, one at a time.
class PageReader {
 public:
  /// Both outlive it.
  PageReader(const codec::RandomAccessFile& file, const ColumnChunk& chunk);

  [[nodiscard]] Result<Page> next();
  [[nodiscard]] std::size_t held_bytes() const { return window_.capacity(); }

 private:
  /// At least `size` bytes from offset_ on.
  [[nodiscard]] Result<std::string_view> peek(std::uint64_t size);
  [[nodiscard]] Result<PageHeader> next_header();

  const codec::RandomAccessFile& file_;
  const ColumnChunk& chunk_;
  std::uint64_t offset_, end_;  // old writers understate the end, so it only bounds reading ahead
  data::Buffer<char> window_;
  std::uint64_t window_offset_ = 0;
};

}  // namespace varpulis::formats::parquet
