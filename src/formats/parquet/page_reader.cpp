#include "formats/parquet/page_reader.h"

#include <bit>

#include <zlib.h>

#include "formats/shared/compression/block_compression.h"
#include "formats/shared/table/arrow_values.h"

namespace varpulis::formats::parquet {
namespace {

/// Hadoop puts both sizes, big-endian, before each block.
bool decompress_hadoop_lz4(ByteCursor in, std::span<char> out) {
  while (!out.empty()) {
    const std::size_t size = std::byteswap(in.fixed(4));
    const std::string_view block = in.take(std::byteswap(in.fixed(4)));
    if (!in.ok() || size > out.size() || !codec::decompress_block(codec::BlockCodec::lz4_block, block, out.first(size)))
      return false;
    out = out.subspan(size);
  }
  return true;
}

Result<void> decompress_page(Compression compression, std::string_view block, std::span<char> out) {
  using C = codec::BlockCodec;
  static constexpr std::optional<C> codecs[] = {C::none,   C::snappy,    C::gzip, std::nullopt,
                                                C::brotli, C::lz4_block, C::zstd, C::lz4_block};
  // Some writers use this number for plain blocks.
  if (compression == Compression::lz4_hadoop && decompress_hadoop_lz4(ByteCursor(block), out)) return {};
  const auto number = static_cast<std::uint64_t>(compression);
  if (number < std::size(codecs) && codecs[number]) return codec::decompress_block(*codecs[number], block, out);
  return Error(ErrorCode::unsupported, fmt::format("Parquet compression {} is not supported. Hint: use Snappy or zstd",
                                                   compression == Compression::lzo ? "LZO" : std::to_string(number)));
}

Result<Page> expand_page(const PageHeader& header, Compression compression, std::string_view block) {
  const std::uint64_t levels = header.repetition_bytes + header.definition_bytes;
  if (levels > block.size() || levels > header.bytes) return malformed_page();
  Page page{header, std::make_shared<PageBuffer>(header.bytes)};
  block.copy(page.bytes->data(), levels);
  VARPULIS_CHECK(decompress_page(header.is_compressed ? compression : Compression::none, block.substr(levels),
                                 {page.bytes->data() + levels, header.bytes - levels}));
  return page;
}

std::uint64_t first_page_offset(const ColumnChunk& chunk) {
  return chunk.dictionary_offset > 0 ? std::min(chunk.dictionary_offset, chunk.data_offset) : chunk.data_offset;
}

std::uint64_t entries_of_page(const Page& page) {
  return page.header.type == PageType::data || page.header.type == PageType::data_v2 ? page.header.values : 0;
}

}  // namespace

PageReader::PageReader(const codec::RandomAccessFile& file, const ColumnChunk& chunk)
    : file_(file),
      chunk_(chunk),
      offset_(first_page_offset(chunk)),
      end_(std::min(offset_ + chunk.bytes, file.size())) {}

void PageReader::use_pool(os::ThreadPool& pool, std::uint64_t bytes_max) {
  if (chunk_.compression != Compression::none) prefetch_ = std::make_unique<Prefetch>(Prefetch{pool, bytes_max});
}

Result<std::string_view> PageReader::peek(std::uint64_t size) {
  constexpr std::uint64_t window_bytes_min = 128U << 10U, next_header_bytes = 1024;
  VARPULIS_CHECK(file_.check_range(offset_, size));
  const std::uint64_t window_end = window_offset_ + window_.size();
  if (offset_ + size > window_end) {
    const std::size_t kept = window_end - std::min(window_end, offset_);
    if (kept > 0) std::memmove(window_.data(), window_.end() - kept, kept);
    window_.resize(
        std::max(size, std::min(std::max(size + next_header_bytes, window_bytes_min), end_ - std::min(end_, offset_))));
    window_offset_ = offset_;
    VARPULIS_CHECK(file_.read(offset_ + kept, {window_.data() + kept, window_.size() - kept}));
  }
  return std::string_view(window_.data(), window_.size()).substr(offset_ - window_offset_);
}

Result<PageHeader> PageReader::next_header() {
  constexpr std::uint64_t page_header_bytes_max = 16U << 20U;
  for (std::uint64_t size = 1;;) {
    VARPULIS_TRY(const std::string_view bytes, peek(size));
    ByteCursor in(bytes);
    const PageHeader header = parse_page_header(in);
    if (in.ok()) {
      offset_ += bytes.size() - in.rest().size();
      return header;
    }
    size = std::min<std::uint64_t>({8 * bytes.size(), file_.size() - offset_, page_header_bytes_max});
    if (size <= bytes.size()) return codec::corrupt_file(fmt::format("invalid page header at offset {}", offset_));
  }
}

Result<std::uint64_t> PageReader::read_ahead(std::uint64_t entries, std::size_t bytes_max) {
  while (waiting_entries_ < entries && waiting_bytes_ < bytes_max) {
    VARPULIS_TRY(Page page, read_page());
    waiting_entries_ += entries_of_page(page);
    waiting_bytes_ += sizeof(Page) + page.bytes->size();
    waiting_.push_back(std::move(page));
  }
  return waiting_entries_;
}

Result<Page> PageReader::next() {
  if (waiting_.empty()) return read_page();
  Page page = std::move(waiting_.front());
  waiting_.pop_front();
  waiting_entries_ -= entries_of_page(page);
  waiting_bytes_ -= sizeof(Page) + page.bytes->size();
  return page;
}

Result<Page> PageReader::read_page() {
  if (chunk_.is_encrypted)
    return Error(ErrorCode::unsupported, "encrypted Parquet columns are not supported. Hint: decrypt the file first");
  if (chunk_.is_external)
    return Error(ErrorCode::unsupported,
                 "Parquet summary files are not supported. Hint: pass the folder with the data files");
  if (prefetch_) prefetch();
  if (prefetch_ && !prefetch_->pages.empty()) {
    Prefetched& first = prefetch_->pages.front();
    first.task.wait();
    Result<Page> page = std::move(*first.page);
    window_bytes_ = first.window_bytes;
    prefetch_->bytes_left += first.bytes;
    prefetch_->pages.pop_front();
    prefetch();
    return page;
  }
  const Result<PageHeader> header = prefetch_ && prefetch_->header ? *prefetch_->header : next_header();
  if (prefetch_) prefetch_->header.reset();
  if (!header) return header.error();
  VARPULIS_TRY(const std::string_view block, next_block(*header));
  window_bytes_ = window_.capacity();
  return expand_page(*header, chunk_.compression, block);
}

void PageReader::prefetch() {
  constexpr std::uint64_t task_bytes_min = 32U << 10U;  // a smaller page costs less than a task
  Prefetch& ahead = *prefetch_;
  while (!ahead.has_failed && offset_ < end_) {
    if (!ahead.header) ahead.header.emplace(next_header());
    if (!ahead.header->ok()) return;
    const PageHeader header = **ahead.header;
    const std::uint64_t bytes = header.bytes + header.compressed_bytes;
    if (header.bytes < task_bytes_min || bytes > ahead.bytes_left) return;
    ahead.header.reset();
    ahead.bytes_left -= bytes;
    const Result<std::string_view> block = next_block(header);
    Prefetched& added = ahead.pages.emplace_back();
    added.bytes = bytes;
    added.window_bytes = window_.capacity();
    if (!block) {
      added.page.emplace(block.error());
      ahead.has_failed = true;
      return;
    }
    added.task = ahead.pool.submit([&added, header, compression = chunk_.compression, stored = std::string(*block)] {
      added.page.emplace(expand_page(header, compression, stored));
    });
  }
}

Result<std::string_view> PageReader::next_block(const PageHeader& header) {
  VARPULIS_CHECK(codec::check_block_size(header.compressed_bytes, header.bytes));
  if (header.values > codec::batch_values_max) return codec::too_many_values();
  VARPULIS_TRY(std::string_view block, peek(header.compressed_bytes));
  block = block.substr(0, header.compressed_bytes);
  if (header.checksum && *header.checksum != crc32_z(0, reinterpret_cast<const Bytef*>(block.data()), block.size()))
    return codec::corrupt_file(fmt::format("the page at offset {} has a wrong checksum", offset_));
  offset_ += block.size();
  return block;
}

}  // namespace varpulis::formats::parquet
