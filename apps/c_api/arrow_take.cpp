#include "apps/c_api/arrow_take.h"

#include "formats/shared/table/arrow_values.h"

namespace varpulis::c_api {
namespace {

using TakenBytes = data::Buffer<char>;
using TakenRows = std::span<const std::uint32_t>;

TakenBytes take_bits(const void* bits, std::size_t offset, TakenRows rows) {
  TakenBytes taken;
  taken.resize((rows.size() + 7) / 8, 0);
  for (std::size_t i = 0; i < rows.size(); ++i)
    taken[i / 8] = static_cast<char>(taken[i / 8] | (codec::arrow_bit(bits, offset + rows[i]) ? 1 << (i % 8) : 0));
  return taken;
}

/// A constant width makes the copy a single instruction.
TakenBytes take_elements(const codec::ArrowData& array, auto width, TakenRows rows) {
  constexpr std::size_t rows_ahead = 48;
  const char* const from = static_cast<const char*>(array.buffers[1]) + array.offset * width;
  TakenBytes taken(rows.size() * width);
  char* const to = taken.data();
  for (std::size_t i = 0; i < rows.size(); ++i) {
    __builtin_prefetch(from + rows[std::min(i + rows_ahead, rows.size() - 1)] * width);
    std::memcpy(to + i * width, from + rows[i] * width, width);
  }
  return taken;
}

TakenBytes take_fixed(const codec::ArrowData& array, std::size_t width, TakenRows rows) {
  switch (width) {
    case 4: return take_elements(array, std::integral_constant<std::size_t, 4>(), rows);
    case 8: return take_elements(array, std::integral_constant<std::size_t, 8>(), rows);
    case 16: return take_elements(array, std::integral_constant<std::size_t, 16>(), rows);
    default: return take_elements(array, width, rows);
  }
}

template <typename Offset>
void take_strings(const codec::ArrowData& array, TakenRows rows, codec::ArrowData& taken) {
  data::Buffer<Offset> offsets;
  offsets.push_back(0);
  TakenBytes characters;
  characters.reserve(rows.size());
  for (const std::uint32_t row : rows) {
    const auto begin = codec::load_element<Offset>(array.buffers[1], array.offset + row);
    const auto end = codec::load_element<Offset>(array.buffers[1], array.offset + row + 1);
    characters.append(static_cast<const char*>(array.buffers[2]) + begin, end - begin);
    offsets.push_back(static_cast<Offset>(characters.size()));
  }
  taken.add_buffer(std::move(offsets));
  taken.add_buffer(std::move(characters));
}

}  // namespace

bool can_take(const codec::ArrowField& field) {
  return field.type == codec::ArrowType::boolean ||
         (field.width > 0 && field.type > codec::ArrowType::boolean && field.type < codec::ArrowType::list);
}

codec::ArrowData take_rows(const codec::ArrowField& field, const codec::ArrowData& array, TakenRows rows) {
  const bool has_nulls = array.null_count != 0 && array.buffers[0] != nullptr;
  codec::ArrowData taken{
      .length = rows.size(), .null_count = has_nulls ? -1 : 0, .owners = array.owners, .dictionary = array.dictionary};
  if (has_nulls) taken.add_buffer(take_bits(array.buffers[0], array.offset, rows));
  else taken.buffers.push_back(nullptr);
  if (field.type == codec::ArrowType::boolean) {
    taken.add_buffer(take_bits(array.buffers[1], array.offset, rows));
  } else if (field.type == codec::ArrowType::bytes) {
    (field.width == 4 ? take_strings<std::uint32_t> : take_strings<std::uint64_t>)(array, rows, taken);
  } else {
    taken.add_buffer(take_fixed(array, field.width, rows));
    taken.buffers.insert(taken.buffers.end(), array.buffers.begin() + 2, array.buffers.end());
  }
  return taken;
}

}  // namespace varpulis::c_api
