#include "formats/parquet/column_reader.h"

#include <bit>

#include "formats/shared/table/arrow_values.h"

namespace varpulis::formats::parquet {
namespace {

std::size_t value_width(const SchemaElement& element) {
  static constexpr std::size_t by_type[] = {1, 4, 8, 12, 4, 8, sizeof(codec::ArrowView)};
  return element.type == PhysicalType::fixed_bytes ? element.type_length
                                                   : by_type[static_cast<std::size_t>(*element.type)];
}

/// `size` is that of version 2; version 1 has it in front of the levels.
bool read_levels(ByteCursor& in, Encoding encoding, std::optional<std::uint64_t> size, std::uint8_t level_max,
                 data::Buffer<std::uint8_t>& out) {
  const auto bits = static_cast<unsigned>(std::bit_width(level_max));
  if (bits > 0 && encoding == Encoding::rle)
    return RleDecoder(in.take(size ? *size : in.fixed(4)), bits).read(out.data(), out.size());
  std::ranges::fill(out, std::uint8_t{0});
  const std::string_view bytes = in.take(size.value_or((out.size() * bits + 7) / 8));
  if (bits > 0 && (encoding != Encoding::bit_packed || bytes.size() * 8 < out.size() * bits)) return false;
  // The deprecated encoding begins with the most significant bit.
  for (std::size_t bit = 0; bit < out.size() * bits; ++bit)
    out[bit / bits] =
        static_cast<std::uint8_t>(2 * out[bit / bits] + (codec::arrow_bit(&bytes.front(), bit ^ 7U) ? 1 : 0));
  return in.ok();
}

template <typename Width>
bool gather_values(const data::Buffer<char>& dictionary, const data::Buffer<std::uint32_t>& indexes, Width width,
                   char* out) {
  const char* const values = dictionary.data();
  const std::size_t size = dictionary.size() / width;
  for (const std::uint32_t index : indexes) {
    if (index >= size) return false;
    std::memcpy(out, values + index * width, width);
    out += width;
  }
  return true;
}

}  // namespace

ColumnReader::ColumnReader(const codec::RandomAccessFile& file, const ColumnChunk& chunk, const SchemaNode& leaf,
                           bool keeps_indexes)
    : pages_(file, chunk),
      leaf_(leaf),
      keeps_indexes_(keeps_indexes),
      width_(value_width(leaf.element)),
      entries_left_(chunk.values) {}

Result<std::size_t> ColumnReader::rows_within(std::size_t bytes_max, std::size_t rows, std::uint64_t rows_left) {
  const std::uint64_t loaded = definitions_.size() - entry_;
  const std::uint64_t per_row =
      std::clamp<std::uint64_t>((loaded + entries_left_) / rows_left, 1, codec::batch_values_max);
  rows = std::clamp<std::size_t>(bytes_max / (per_row * width_), 1, rows);
  if (leaf_.element.type != PhysicalType::byte_array || keeps_indexes_ || rows * per_row <= loaded) return rows;
  if (loaded == 0 && page_) page_ = std::make_shared<PageBuffer>(0);  // frees the finished page before the next comes
  held_bytes_ = bytes_with({.pages = {nullptr}});
  VARPULIS_TRY(const std::uint64_t waiting,
               pages_.read_ahead(std::min(rows * per_row - loaded, entries_left_), bytes_max));
  return std::clamp<std::size_t>((loaded + waiting) / per_row, 1, rows);
}

Result<LeafBatch> ColumnReader::read(std::size_t rows) {
  LeafBatch batch{.width = keeps_indexes_ ? sizeof(std::uint32_t) : width_, .pages = {nullptr}};
  batch.values.reserve(rows * std::min(batch.width, sizeof(codec::ArrowView)));
  // A row of a list ends where the next begins, which may be on another page.
  while (rows > 0 || leaf_.levels.repetition > 0) {
    while (entry_ == definitions_.size() && entries_left_ > 0) VARPULIS_CHECK(load_page());
    const std::size_t count = entries_for(rows);
    if (count == 0) break;
    VARPULIS_CHECK(read_entries(count, batch));
  }
  if (rows > 0) return codec::corrupt_file("it has fewer rows than its row group");
  if (!batch.repetitions.empty() && batch.repetitions[0] != 0)
    return codec::corrupt_file("its first row begins inside a list");
  batch.pages[0] = dictionary_page_;
  if (keeps_indexes_) batch.dictionary = dictionary_;
  held_bytes_ = bytes_with(batch);
  return batch;
}

std::uint64_t ColumnReader::bytes_with(const LeafBatch& batch) const {
  const std::size_t own_page = page_ == nullptr || page_ == batch.pages.back() ? 0 : page_->size();
  // Assembly gives nulls a slot too.
  const std::size_t entries = batch.definitions.size() * (batch.width + 1) + batch.repetitions.size();
  return entries + batch.page_bytes + own_page + dictionary_page_->size() + dictionary_->size() +
         definitions_.capacity() + repetitions_.capacity() + scratch_.capacity() * sizeof(std::uint32_t);
}

std::size_t ColumnReader::entries_for(std::size_t& rows) const {
  std::size_t end = entry_;
  if (leaf_.levels.repetition == 0) {
    end = std::min(entry_ + rows, definitions_.size());
    rows -= end - entry_;
  }
  for (; end < repetitions_.size() && (repetitions_[end] > 0 || rows > 0); ++end) {
    if (repetitions_[end] == 0) --rows;
  }
  return end - entry_;
}

Result<void> ColumnReader::read_entries(std::size_t count, LeafBatch& batch) {
  constexpr std::size_t batch_bytes_max = codec::batch_values_max * sizeof(codec::ArrowView);
  if ((batch.definitions.size() + count) * std::max(width_, sizeof(codec::ArrowView)) > batch_bytes_max)
    return codec::too_many_values();
  const std::uint8_t* const levels = definitions_.data() + entry_;
  batch.definitions.append(levels, count);
  if (!repetitions_.empty()) batch.repetitions.append(repetitions_.data() + entry_, count);
  entry_ += count;
  const std::size_t values =
      has_nulls_ ? static_cast<std::size_t>(std::count(levels, levels + count, leaf_.levels.definition)) : count;
  if (values == 0) return {};
  if (indexes_) return read_indexed(values, batch.values) ? Result<void>() : malformed_page();
  if (keeps_indexes_ || !read_plain(values, batch.pages.size(), batch.values)) return malformed_page();
  if (leaf_.element.type != PhysicalType::byte_array) return {};
  batch.pages.push_back(page_);
  batch.page_bytes += page_->size();
  return batch.page_bytes > batch_bytes_max ? codec::too_many_values() : Result<void>();
}

Result<void> ColumnReader::load_page() {
  const bool is_first = std::exchange(page_, nullptr) == nullptr;
  VARPULIS_TRY(const Page page, pages_.next());
  page_ = page.bytes;
  plain_ = ByteCursor(page_->view());
  if (page.header.type == PageType::data || page.header.type == PageType::data_v2) return load_data(page.header);
  if (page.header.type != PageType::dictionary) return {};
  if (!is_first) return codec::corrupt_file("a dictionary is not the first page of its column");
  VARPULIS_CHECK(begin_plain(Encoding::plain, page.header.values));
  if (leaf_.element.type == PhysicalType::byte_array) dictionary_page_ = page_;
  return read_plain(page.header.values, 0, *dictionary_) ? Result<void>() : malformed_page();
}

Result<void> ColumnReader::load_data(const PageHeader& header) {
  const Levels levels = leaf_.levels;
  const auto size = [&header](std::uint64_t bytes) {
    return header.type == PageType::data_v2 ? std::optional(bytes) : std::nullopt;
  };
  if (header.values > entries_left_) return malformed_page();
  entries_left_ -= header.values;
  entry_ = 0;
  definitions_.resize(header.values);
  repetitions_.resize(levels.repetition > 0 ? header.values : 0);
  if (!read_levels(plain_, header.repetition_encoding, size(header.repetition_bytes), levels.repetition,
                   repetitions_) ||
      !read_levels(plain_, header.definition_encoding, size(header.definition_bytes), levels.definition, definitions_))
    return malformed_page();
  std::uint8_t least = levels.definition, most = 0;
  for (const std::uint8_t level : definitions_) {
    least = std::min(least, level);
    most = std::max(most, level);
  }
  if (most > levels.definition || (!repetitions_.empty() && std::ranges::max(repetitions_) > levels.repetition))
    return malformed_page();
  has_nulls_ = least < levels.definition;
  if (!uses_dictionary(header.encoding))
    return begin_plain(header.encoding,
                       has_nulls_ ? static_cast<std::size_t>(std::ranges::count(definitions_, levels.definition))
                                  : definitions_.size());
  const std::uint32_t bits = plain_.fixed(1);
  indexes_.emplace(plain_.rest(), bits);
  return {};
}

Result<void> ColumnReader::begin_plain(Encoding encoding, std::size_t count) {
  indexes_.reset();
  if (encoding == Encoding::plain && leaf_.element.type != PhysicalType::boolean) return {};
  VARPULIS_TRY(page_, to_plain(plain_.rest(), encoding, *leaf_.element.type, width_, count));
  plain_ = ByteCursor(page_->view());
  return {};
}

bool ColumnReader::read_plain(std::size_t count, std::size_t buffer, data::Buffer<char>& out) {
  if (leaf_.element.type != PhysicalType::byte_array) {
    const std::string_view bytes = plain_.take(count * width_);
    out.append(bytes.data(), bytes.size());
    return plain_.ok();
  }
  if (count > plain_.rest().size()) return false;
  char* to = data::extend(out, count * width_);
  for (; count > 0; --count, to += sizeof(codec::ArrowView)) {
    const std::string_view text = plain_.take(plain_.fixed(4));
    if (!plain_.ok()) return false;
    codec::ArrowView view{.size = static_cast<std::uint32_t>(text.size())};
    const char* const begin = text.data();
    if (text.size() <= codec::ArrowView::inline_max)
      view = std::bit_cast<codec::ArrowView>(data::TextView(text));  // the same layout
    else
      view = {view.size, codec::load_element<std::uint32_t>(begin), static_cast<std::uint32_t>(buffer),
              static_cast<std::uint32_t>(begin - page_->data())};
    std::memcpy(to, &view, sizeof view);
  }
  return true;
}

bool ColumnReader::read_indexed(std::size_t count, data::Buffer<char>& out) {
  if (keeps_indexes_)
    return indexes_->read(reinterpret_cast<std::uint32_t*>(data::extend(out, count * sizeof(std::uint32_t))), count);
  scratch_.resize(count);
  if (!indexes_->read(scratch_.data(), count)) return false;
  char* const to = data::extend(out, count * width_);
  if (width_ == 4) return gather_values(*dictionary_, scratch_, std::integral_constant<std::size_t, 4>(), to);
  if (width_ == 8) return gather_values(*dictionary_, scratch_, std::integral_constant<std::size_t, 8>(), to);
  if (width_ == 16) return gather_values(*dictionary_, scratch_, std::integral_constant<std::size_t, 16>(), to);
  return gather_values(*dictionary_, scratch_, width_, to);
}

}  // namespace varpulis::formats::parquet
