#include "formats/parquet/assembly.h"

#include "base/time.h"
#include "data/bitmap.h"

namespace varpulis::formats::parquet {
namespace {

bool begins_slot(const LeafBatch& leaf, std::size_t entry, Levels levels) {
  return leaf.repetitions.empty() ||
         (leaf.repetitions[entry] <= levels.repetition && leaf.definitions[entry] >= levels.existence);
}

data::Bitmap validity(const LeafBatch& leaf, Levels levels) {
  const std::size_t entries = leaf.definitions.size();
  if (leaf.repetitions.empty() && leaf.values.size() == entries * leaf.width) return {entries, true};
  data::Bitmap valid;
  for (std::size_t i = 0; i < entries; ++i) {
    if (begins_slot(leaf, i, levels)) valid.push_back(leaf.definitions[i] >= levels.definition);
  }
  return valid;
}

data::Buffer<std::uint32_t> list_offsets(const LeafBatch& leaf, const SchemaNode& list) {
  data::Buffer<std::uint32_t> offsets;
  std::uint32_t elements = 0;
  for (std::size_t i = 0; i < leaf.definitions.size(); ++i) {
    if (begins_slot(leaf, i, list.levels)) offsets.push_back(elements);
    if (begins_slot(leaf, i, list.children[0].levels)) ++elements;
  }
  offsets.push_back(elements);
  return offsets;
}

/// Nanoseconds of the day and a Julian day. A time that does not fit becomes the minimum, which is read as out of range.
void convert_int96(const char* from, char* to) {
  constexpr std::int64_t julian_1970 = 2'440'588;
  std::int64_t ns = 0;
  if (__builtin_mul_overflow(codec::load_element<std::int32_t>(from, 2) - julian_1970, ns_per_day, &ns) ||
      __builtin_add_overflow(ns, codec::load_element<std::int64_t>(from), &ns))
    ns = EventTime::min().ns;
  std::memcpy(to, &ns, sizeof ns);
}

void convert_interval(const char* from, char* to) {
  const std::int64_t ns = codec::load_element<std::uint32_t>(from, 2) * ns_per_ms;
  std::memcpy(to, from, 8);
  std::memcpy(to + 8, &ns, sizeof ns);
}

/// From big-endian bytes of any length. False: the number does not fit.
bool convert_decimal(std::string_view from, std::span<char> to) {
  const char sign = !from.empty() && static_cast<unsigned char>(from[0]) >= 0x80 ? '\xff' : '\0';
  while (from.size() > to.size() && from[0] == sign) from.remove_prefix(1);
  if (from.size() > to.size()) return false;
  std::fill(std::copy(from.rbegin(), from.rend(), to.begin()), to.end(), sign);
  return (static_cast<unsigned char>(to.back()) >= 0x80) == (sign != '\0');
}

std::string_view viewed_bytes(const LeafBatch& leaf, const char* at) {
  const auto view = codec::load_element<codec::ArrowView>(at);
  return {
      view.size <= codec::ArrowView::inline_max ? at + sizeof view.size : leaf.pages[view.buffer]->data() + view.offset,
      view.size};
}

/// Of the types whose values Parquet and Arrow lay out differently.
Result<void> convert_values(PhysicalType type, const codec::ArrowField& field, LeafBatch& leaf) {
  const bool is_decimal = field.type == codec::ArrowType::decimal && type >= PhysicalType::byte_array;
  const bool is_int96 = field.type == codec::ArrowType::timestamp && type == PhysicalType::int96;
  if (!is_decimal && !is_int96 && field.type != codec::ArrowType::interval) return {};
  data::Buffer<char> converted(leaf.values.size() / leaf.width * field.width);
  char* to = converted.data();
  for (const char* from = leaf.values.begin(); from != leaf.values.end(); from += leaf.width, to += field.width) {
    if (is_int96) convert_int96(from, to);
    else if (!is_decimal) convert_interval(from, to);
    else if (!convert_decimal(
                 type == PhysicalType::byte_array ? viewed_bytes(leaf, from) : std::string_view(from, leaf.width),
                 {to, field.width}))
      return codec::corrupt_file("a decimal exceeds its precision");
  }
  leaf.values = std::move(converted);
  leaf.width = field.width;
  return {};
}

/// Arrow has a slot for each null, too.
void spread_values(const data::Bitmap& valid, LeafBatch& leaf) {
  data::Buffer<char> slots;
  slots.resize(valid.rows() * leaf.width, 0);
  const char* from = leaf.values.data();
  valid.for_each([&from, to = slots.data(), width = leaf.width](std::size_t slot) {
    if (width == 8) std::memcpy(to + slot * 8, from, 8);
    else std::memcpy(to + slot * width, from, width);
    from += width;
  });
  leaf.values = std::move(slots);
}

data::Buffer<char> packed_bools(const data::Buffer<char>& bytes) {
  data::Buffer<char> bits;
  bits.resize((bytes.size() + 7) / 8, 0);
  for (std::size_t i = 0; i < bytes.size(); ++i) bits[i / 8] = static_cast<char>(bits[i / 8] | (bytes[i] & 1) << i % 8);
  return bits;
}

void add_view_buffers(const LeafBatch& leaf, codec::ArrowData& array) {
  std::vector<std::uint64_t> sizes;
  for (const PagePtr& page : leaf.pages) {
    array.share_buffer(page);
    sizes.push_back(page->size());
  }
  array.add_buffer(std::move(sizes));
}

Result<void> add_values(PhysicalType type, const codec::ArrowField& field, const data::Bitmap& valid, LeafBatch& leaf,
                        codec::ArrowData& array) {
  VARPULIS_CHECK(convert_values(type, field, leaf));
  if (array.null_count != 0) spread_values(valid, leaf);
  array.add_buffer(type == PhysicalType::boolean ? packed_bools(leaf.values) : std::move(leaf.values));
  if (field.type == codec::ArrowType::bytes_view) add_view_buffers(leaf, array);
  if (!leaf.dictionary) return {};
  array.dictionary.push_back({.length = leaf.dictionary->size() / sizeof(codec::ArrowView), .buffers = {nullptr}});
  array.dictionary[0].share_buffer(leaf.dictionary);
  add_view_buffers(leaf, array.dictionary[0]);
  return {};
}

}  // namespace

Result<codec::ArrowData> assemble(const SchemaNode& node, const codec::ArrowField& field, std::span<LeafBatch> leaves) {
  const auto valid = std::make_shared<data::Bitmap>(validity(leaves[0], node.levels));
  codec::ArrowData array{
      .length = valid->rows(), .null_count = valid->all() ? 0 : -1, .buffers = {valid->words()}, .owners = {valid}};
  if (node.kind == SchemaNode::Kind::leaf)
    VARPULIS_CHECK(add_values(*node.element.type, field, *valid, leaves[0], array));
  else if (node.kind != SchemaNode::Kind::structure) array.add_buffer(list_offsets(leaves[0], node));
  for (std::size_t i = 0; i < node.children.size(); ++i) {
    const SchemaNode& child = node.children[i];
    VARPULIS_TRY(array.children.emplace_back(),
                 assemble(child, field.children[i], leaves.subspan(child.first_leaf - node.first_leaf)));
    if (node.kind == SchemaNode::Kind::structure && array.children.back().length != array.length)
      return codec::corrupt_file("the members of a struct have different lengths");
  }
  return array;
}

}  // namespace varpulis::formats::parquet
