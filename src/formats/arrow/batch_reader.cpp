#include "formats/arrow/batch_reader.h"

#include <algorithm>

#include "formats/shared/compression/block_compression.h"
#include "formats/shared/table/arrow_values.h"
#include "formats/shared/table/table_memory.h"

namespace varpulis::formats::arrow {
namespace {

using codec::ArrowType;
using BufferSizes = std::vector<std::uint64_t>;

Error malformed_batch() { return codec::corrupt_file("a record batch does not match the schema"); }

Result<std::uint64_t> take_word(std::string_view& words) {
  if (words.size() < 8) return malformed_batch();
  return codec::load_element<std::uint64_t>(&std::exchange(words, words.substr(8)).front());
}

std::uint64_t offset_at(const codec::ArrowField& field, const codec::ArrowData& array, std::size_t index) {
  return static_cast<std::uint64_t>(codec::load_integer(array.buffers[1], field.width, index));
}

bool has_valid_offsets(const codec::ArrowField& field, const codec::ArrowData& array, std::uint64_t bytes,
                       std::uint64_t limit) {
  if (bytes < (array.length + 1) * field.width) return false;
  for (std::size_t i = array.length + 1; i-- > 0;) {
    const std::uint64_t offset = offset_at(field, array, i);
    if (offset > std::exchange(limit, offset)) return false;
  }
  return true;
}

bool has_valid_views(const codec::ArrowData& array, const BufferSizes& sizes) {
  for (std::size_t i = 0; i < array.length; ++i) {
    const auto view = codec::load_element<codec::ArrowView>(array.buffers[1], i);
    if (view.size <= codec::ArrowView::inline_max || (array.null_count != 0 && !codec::arrow_bit(array.buffers[0], i)))
      continue;
    if (view.buffer >= sizes.size() - 2 || std::uint64_t{view.offset} + view.size > sizes[2 + view.buffer])
      return false;
  }
  return true;
}

/// The importer checks each index into a child or dictionary itself.
bool is_valid(const codec::ArrowField& field, const codec::ArrowData& array, const BufferSizes& sizes) {
  const std::size_t bitmap_bytes = (array.length + 7) / 8, value_bytes = array.length * field.width;
  if (array.length == 0 || sizes.empty()) return true;
  if (array.null_count != 0 && sizes[0] < bitmap_bytes) return false;
  switch (field.type) {
    case ArrowType::boolean: return sizes[1] >= bitmap_bytes;
    case ArrowType::bytes: return has_valid_offsets(field, array, sizes[1], sizes[2]);
    case ArrowType::bytes_view: return sizes[1] >= value_bytes && has_valid_views(array, sizes);
    case ArrowType::list:
    case ArrowType::map: return has_valid_offsets(field, array, sizes[1], array.children[0].length);
    case ArrowType::list_view: return std::min(sizes[1], sizes[2]) >= value_bytes;
    case ArrowType::fixed_list:
    case ArrowType::structure: return true;
    case ArrowType::sparse_union: return sizes[0] >= array.length;
    case ArrowType::dense_union: return sizes[0] >= array.length && sizes[1] >= value_bytes;
    default: return sizes[1] >= value_bytes;
  }
}

}  // namespace

BatchReader::BatchReader(const codec::RandomAccessFile& file, FlatTable batch, std::uint64_t body,
                         const Dictionaries& dictionaries, std::uint64_t dictionary_bytes)
    : file_(file),
      batch_(std::move(batch)),
      compression_(batch_.table(3)),
      body_(body),
      dictionary_bytes_(dictionary_bytes),
      dictionaries_(dictionaries),
      nodes_(batch_.bytes(1, 16)),
      buffers_(batch_.bytes(2, 16)),
      variadic_counts_(batch_.bytes(4, 8)) {}

Result<std::size_t> BatchReader::rows() const {
  const auto count = static_cast<std::size_t>(batch_.number(0, 8));
  const std::uint64_t of_first = nodes_.empty() ? 0 : codec::load_element<std::uint64_t>(&nodes_.front());
  if (!batch_.ok() || count > INT32_MAX || count != of_first) return malformed_batch();
  return count;
}

Result<std::size_t> BatchReader::buffer_count(const codec::ArrowField& field) {
  switch (field.type) {
    case ArrowType::null:
    case ArrowType::run_ends: return std::size_t{0};
    case ArrowType::fixed_list:
    case ArrowType::structure:
    case ArrowType::sparse_union: return std::size_t{1};
    case ArrowType::bytes:
    case ArrowType::list_view: return std::size_t{3};
    case ArrowType::bytes_view: break;
    default: return std::size_t{2};
  }
  VARPULIS_TRY(const std::uint64_t count, take_word(variadic_counts_));
  return 2 + std::min<std::size_t>(count, buffers_.size());
}

Result<void> BatchReader::charge(std::uint64_t bytes) {
  held_bytes_ += bytes;
  return codec::check_table_memory(dictionary_bytes_ + held_bytes_, file_.size());
}

Result<std::string> BatchReader::read_buffer() {
  VARPULIS_TRY(const std::uint64_t offset, take_word(buffers_));
  VARPULIS_TRY(const std::uint64_t size, take_word(buffers_));
  VARPULIS_CHECK(
      file_.check_range(std::exchange(stored_bytes_, stored_bytes_ + size), size));  // buffers do not overlap
  VARPULIS_CHECK(codec::check_block_size(size, size));
  VARPULIS_CHECK(charge(size));
  VARPULIS_TRY(std::string stored, file_.read(body_ + offset, size));
  if (!compression_.exists() || stored.empty()) return stored;
  std::string_view block = stored;
  VARPULIS_TRY(const std::uint64_t expanded, take_word(block));
  if (expanded == UINT64_MAX) return std::string(block);
  VARPULIS_CHECK(codec::check_block_size(size, expanded));
  held_bytes_ -= size;
  VARPULIS_CHECK(charge(expanded));
  std::string bytes(expanded, '\0');
  VARPULIS_CHECK(codec::decompress_block(
      compression_.number(0, 1) == 0 ? codec::BlockCodec::lz4_frame : codec::BlockCodec::zstd, block, bytes));
  return bytes;
}

Result<void> BatchReader::skip(const codec::ArrowField& field) {
  VARPULIS_TRY(const std::size_t count, buffer_count(field));
  if (nodes_.empty() || buffers_.size() < 16 * count) return malformed_batch();
  nodes_.remove_prefix(16);
  buffers_.remove_prefix(16 * count);
  for (const codec::ArrowField& child : field.children) VARPULIS_CHECK(skip(child));
  return {};
}

Result<codec::ArrowData> BatchReader::read(const codec::ArrowField& field) {
  codec::ArrowData array;
  VARPULIS_TRY(array.length, take_word(nodes_));
  VARPULIS_TRY(const std::uint64_t nulls, take_word(nodes_));
  VARPULIS_TRY(const std::size_t count, buffer_count(field));
  array.null_count = static_cast<std::int64_t>(nulls);
  BufferSizes sizes;
  while (sizes.size() < count) {
    VARPULIS_TRY(std::string buffer, read_buffer());
    sizes.push_back(buffer.size());
    array.add_buffer(std::move(buffer));
  }
  for (const codec::ArrowField& child : field.children) { VARPULIS_TRY(array.children.emplace_back(), read(child)); }
  if (array.length > INT32_MAX || !is_valid(field, array, sizes)) return malformed_batch();
  if (field.type == ArrowType::bytes_view) array.add_buffer(BufferSizes(sizes.begin() + 2, sizes.end()));
  if (field.dictionary.empty()) return array;
  const auto values = dictionaries_.find(&field);
  if (values == dictionaries_.end())
    return codec::corrupt_file(fmt::format("the dictionary of `{}` is missing", field.name));
  array.dictionary.push_back(values->second);
  return array;
}

Result<codec::ArrowData> extended_dictionary(const codec::ArrowField& field, const codec::ArrowData& first,
                                             const codec::ArrowData& delta) {
  if (field.type != ArrowType::bytes || first.null_count != 0 || delta.null_count != 0)
    return Error(ErrorCode::unsupported, fmt::format("`{}` has dictionary deltas, which are supported only for strings "
                                                     "without nulls. Hint: write the file without deltas",
                                                     field.name));
  std::string offsets(field.width, '\0'), bytes;
  for (const codec::ArrowData* const part : {&first, &delta}) {
    const auto* const text = static_cast<const char*>(part->buffers[2]);
    for (std::size_t i = 0; i < part->length; ++i) {
      const std::uint64_t end =
          bytes.append(text + offset_at(field, *part, i), text + offset_at(field, *part, i + 1)).size();
      offsets.append(reinterpret_cast<const char*>(&end), field.width);
    }
  }
  VARPULIS_CHECK(codec::check_block_size(bytes.size() + offsets.size(), 0));
  codec::ArrowData whole{.length = first.length + delta.length, .buffers = {nullptr}};
  whole.add_buffer(std::move(offsets));
  whole.add_buffer(std::move(bytes));
  return whole;
}

}  // namespace varpulis::formats::arrow
