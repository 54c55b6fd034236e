#pragma once
#include "formats/parquet/page_reader.h"
#include "formats/parquet/schema.h"

namespace varpulis::formats::parquet {

/// The entries of one leaf column for some rows.
struct LeafBatch {
  data::Buffer<std::uint8_t> definitions, repetitions;  // by entry; no repetitions outside of lists
  std::size_t width = 0;                                // of a value
  data::Buffer<char> values;                            // without nulls. A byte array is a codec::ArrowView
  std::vector<PagePtr> pages;                           // the buffers of these views
  std::size_t page_bytes = 0;
  std::shared_ptr<data::Buffer<char>> dictionary;  // if set, `values` holds 32-bit indexes into it
};

/// Decodes a column chunk. Memory: its dictionary and the pages of one batch.
class ColumnReader {
 public:
  /// The first three outlive it. `keeps_indexes` requires ColumnChunk::is_all_dictionary.
  ColumnReader(const codec::RandomAccessFile& file, const ColumnChunk& chunk, const SchemaNode& leaf,
               bool keeps_indexes);

  /// How many of the next `rows` rows lie in about `bytes_max` bytes of new pages; at least one. For lists it is an
  /// estimate from their average length in the `rows_left` rows of the chunk.
  [[nodiscard]] Result<std::size_t> rows_within(std::size_t bytes_max, std::size_t rows, std::uint64_t rows_left);
  [[nodiscard]] Result<LeafBatch> read(std::size_t rows);
  [[nodiscard]] PageReader& pages() { return pages_; }
  [[nodiscard]] bool has_more() const { return entry_ < definitions_.size() || entries_left_ > 0; }
  /// The memory of this reader and of its last batch.
  [[nodiscard]] std::uint64_t held_bytes() const { return held_bytes_ + pages_.held_bytes(); }

 private:
  [[nodiscard]] std::uint64_t bytes_with(const LeafBatch& batch) const;
  [[nodiscard]] Result<void> load_page();
  [[nodiscard]] Result<void> load_data(const PageHeader& header);
  [[nodiscard]] Result<void> begin_plain(Encoding encoding, std::size_t count);
  /// How many entries of the page belong to the current row and to `rows` more, which it counts down.
  [[nodiscard]] std::size_t entries_for(std::size_t& rows) const;
  [[nodiscard]] Result<void> read_entries(std::size_t count, LeafBatch& batch);
  [[nodiscard]] bool read_plain(std::size_t count, std::size_t buffer, data::Buffer<char>& out);
  [[nodiscard]] bool read_indexed(std::size_t count, data::Buffer<char>& out);

  PageReader pages_;
  const SchemaNode& leaf_;
  bool keeps_indexes_;
  std::size_t width_;
  std::uint64_t entries_left_;  // in the pages that follow
  std::uint64_t held_bytes_ = 0;
  PagePtr dictionary_page_ = std::make_shared<PageBuffer>(0);
  std::shared_ptr<data::Buffer<char>> dictionary_ = std::make_shared<data::Buffer<char>>();

  PagePtr page_;
  data::Buffer<std::uint8_t> definitions_, repetitions_;
  std::size_t entry_ = 0;
  bool has_nulls_ = false;
  ByteCursor plain_;
  std::optional<RleDecoder> indexes_;  // in place of plain_
  data::Buffer<std::uint32_t> scratch_;
};

}  // namespace varpulis::formats::parquet
