#pragma once
#include <list>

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
  /// Reads ahead until the waiting pages have `entries` values or `bytes_max` bytes. Returns their values.
  [[nodiscard]] Result<std::uint64_t> read_ahead(std::uint64_t entries, std::size_t bytes_max);
  [[nodiscard]] std::size_t held_bytes() const { return window_.capacity() + waiting_bytes_; }

 private:
  /// At least `size` bytes from offset_ on.
  [[nodiscard]] Result<std::string_view> peek(std::uint64_t size);
  [[nodiscard]] Result<PageHeader> next_header();
  [[nodiscard]] Result<Page> read_page();

  const codec::RandomAccessFile& file_;
  const ColumnChunk& chunk_;
  std::uint64_t offset_, end_;  // old writers understate the end, so it only bounds reading ahead
  data::Buffer<char> window_;
  std::uint64_t window_offset_ = 0;
  std::list<Page> waiting_;
  std::uint64_t waiting_entries_ = 0, waiting_bytes_ = 0;
};

}  // namespace varpulis::formats::parquet
