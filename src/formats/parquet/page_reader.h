#pragma once
#include <list>

#include "formats/parquet/encodings.h"
#include "formats/shared/table/random_access_file.h"
#include "os/thread_pool.h"

namespace varpulis::formats::parquet {

struct Page {
  PageHeader header;
  PagePtr bytes;  // uncompressed
};

/// Reads, verifies and decompresses the pages of a column chunk.
class PageReader {
 public:
  /// Both outlive it.
  PageReader(const codec::RandomAccessFile& file, const ColumnChunk& chunk);

  /// Decompresses up to `bytes_max` bytes of later pages on `pool`. No result depends on it, not even held_bytes().
  void use_pool(os::ThreadPool& pool, std::uint64_t bytes_max);
  [[nodiscard]] std::uint64_t stored_bytes() const { return std::min(chunk_.bytes, file_.size()); }

  [[nodiscard]] Result<Page> next();
  /// Reads ahead until the waiting pages have `entries` values or `bytes_max` bytes. Returns their values.
  [[nodiscard]] Result<std::uint64_t> read_ahead(std::uint64_t entries, std::size_t bytes_max);
  [[nodiscard]] std::size_t held_bytes() const { return window_bytes_ + waiting_bytes_; }

 private:
  struct Prefetched {
    std::optional<Result<Page>> page;  // set once the task is done
    std::uint64_t bytes = 0;
    std::size_t window_bytes = 0;
    os::ThreadPool::Task task;  // last, so that it ends first
  };
  struct Prefetch {
    os::ThreadPool& pool;
    std::uint64_t bytes_left;
    std::list<Prefetched> pages = {};
    std::optional<Result<PageHeader>> header = std::nullopt;  // of the page after these
    bool has_failed = false;
  };

  /// At least `size` bytes from offset_ on.
  [[nodiscard]] Result<std::string_view> peek(std::uint64_t size);
  [[nodiscard]] Result<PageHeader> next_header();
  /// The stored bytes of the page whose header was read last. Valid until the next peek().
  [[nodiscard]] Result<std::string_view> next_block(const PageHeader& header);
  [[nodiscard]] Result<Page> read_page();
  void prefetch();

  const codec::RandomAccessFile& file_;
  const ColumnChunk& chunk_;
  std::uint64_t offset_, end_;  // old writers understate the end, so it only bounds reading ahead
  data::Buffer<char> window_;
  std::uint64_t window_offset_ = 0;
  std::size_t window_bytes_ = 0;  // its capacity as of the latest page that was asked for
  std::unique_ptr<Prefetch> prefetch_;
  std::list<Page> waiting_;
  std::uint64_t waiting_entries_ = 0, waiting_bytes_ = 0;
};

}  // namespace varpulis::formats::parquet
