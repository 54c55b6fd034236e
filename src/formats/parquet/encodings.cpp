#include "formats/parquet/encodings.h"

#include <array>

#include "formats/shared/compression/block_compression.h"
#include "formats/shared/table/random_access_file.h"

namespace varpulis::formats::parquet {
namespace {

/// At least 57 bits.
std::uint64_t bits_from(const char* bytes, std::size_t bit) {
  return codec::load_element<std::uint64_t>(bytes + bit / 8) >> bit % 8;
}

/// Eight values begin at a byte, so a constant width makes all their shifts constants.
template <unsigned Bits>
void unpack_groups(const char* bytes, std::uint32_t* out, std::size_t groups) {
  for (; groups > 0; --groups, bytes += Bits, out += 8) {
    for (unsigned i = 0; i < 8; ++i)
      out[i] = static_cast<std::uint32_t>(bits_from(bytes, i * Bits)) & ((1U << Bits) - 1);
  }
}

/// Returns the values unpacked: none if the width is not in the list.
template <unsigned... Bits>
std::size_t unpack_in_groups(std::integer_sequence<unsigned, Bits...> /*widths*/, unsigned bits, const char* bytes,
                             std::uint32_t* out, std::size_t count) {
  static constexpr std::array by_width = {&unpack_groups<Bits>...};
  if (bits >= by_width.size()) return 0;
  by_width[bits](bytes, out, count / 8);
  return count / 8 * 8;
}

template <typename T>
void unpack(const char* bytes, std::size_t bit, unsigned bits, T* out, std::size_t count) {
  std::size_t i = 0;
  if constexpr (sizeof(T) == 4) {
    if (bit % 8 == 0)
      i = unpack_in_groups(std::make_integer_sequence<unsigned, 19>(), bits, bytes + bit / 8, out, count);
  }
  const std::uint64_t mask = bits == 64 ? UINT64_MAX : (std::uint64_t{1} << bits) - 1;
  for (bit += i * bits; i < count; ++i, bit += bits) {
    std::uint64_t word = bits_from(bytes, bit);
    if (sizeof(T) == 8 && bits > 56) word |= bits_from(bytes, bit + 32) << 32U;
    out[i] = static_cast<T>(word & mask);
  }
}

/// DELTA_BINARY_PACKED. Sums wrap around, so the low half is right for 32-bit values. Empty if `in` fails.
data::Buffer<std::uint64_t> read_deltas(ByteCursor& in, std::size_t count) {
  const std::uint64_t block = in.varint(), miniblocks = in.varint(), total = in.varint();
  std::uint64_t last = in.zigzag();
  if (total != count || miniblocks == 0 || miniblocks > block || block > UINT32_MAX || block / miniblocks % 8 != 0)
    in.fail();
  data::Buffer<std::uint64_t> values;
  values.push_back(last);
  while (values.size() < count && in.ok()) {
    const std::uint64_t least = in.zigzag();
    for (const char width : in.take(miniblocks)) {
      const unsigned bits = static_cast<unsigned char>(width);
      const std::size_t size = std::min<std::uint64_t>(block / miniblocks, count - values.size());
      if (size == 0) break;
      const char* const packed = in.rest().data();
      if (bits > 64 || (size * bits + 7) / 8 > in.rest().size()) {
        in.fail();
        break;
      }
      in.take(std::min<std::uint64_t>(block / miniblocks * bits / 8, in.rest().size()));
      std::uint64_t* const out = data::extend(values, size);
      unpack(packed, 0, bits, out, size);
      for (std::size_t i = 0; i < size; ++i) out[i] = last += out[i] + least;
    }
  }
  if (!in.ok()) values.clear();
  return values;
}

Result<PagePtr> plain_of_deltas(ByteCursor in, std::size_t width, std::size_t count) {
  const data::Buffer<std::uint64_t> values = read_deltas(in, count);
  if (!in.ok()) return malformed_page();
  PagePtr page = std::make_shared<PageBuffer>(count * width);
  char* const out = page->data();
  for (std::size_t i = 0; i < count; ++i)
    std::memcpy(out + i * width, &values[i], 8);  // the next one overwrites any excess
  return page;
}

/// `fixed_width` is 0 for strings of any length.
Result<PagePtr> plain_of_delta_strings(std::string_view bytes, bool has_prefixes, std::size_t fixed_width,
                                       std::size_t count) {
  const std::size_t length_bytes = fixed_width == 0 ? 4 : 0;
  ByteCursor in(bytes);
  const data::Buffer<std::uint64_t> prefixes = has_prefixes ? read_deltas(in, count) : data::Buffer<std::uint64_t>();
  const data::Buffer<std::uint64_t> suffixes = read_deltas(in, count);
  if (!in.ok()) return malformed_page();
  const auto prefix = [&](std::size_t i) { return has_prefixes ? prefixes[i] & UINT32_MAX : 0; };
  std::uint64_t size = 0;
  for (std::size_t i = 0; i < count; ++i) size += length_bytes + prefix(i) + (suffixes[i] & UINT32_MAX);
  VARPULIS_CHECK(codec::check_block_size(bytes.size(), size));
  PagePtr page = std::make_shared<PageBuffer>(size);
  char* out = page->data();
  std::string_view previous;
  for (std::size_t i = 0; i < count; ++i) {
    const std::string_view suffix = in.take(suffixes[i] & UINT32_MAX);
    if (!in.ok() || prefix(i) > previous.size()) return malformed_page();
    const std::size_t length = prefix(i) + suffix.size();
    if (fixed_width != 0 && length != fixed_width) return malformed_page();
    std::memcpy(out, &length, length_bytes);
    out += length_bytes;
    suffix.copy(out + previous.copy(out, prefix(i)), suffix.size());
    previous = {out, length};
    out += length;
  }
  return page;
}

Result<PagePtr> plain_of_split(std::string_view bytes, std::size_t width, std::size_t count) {
  if (bytes.size() != width * count) return malformed_page();
  PagePtr page = std::make_shared<PageBuffer>(bytes.size());
  char* const out = page->data();
  for (std::size_t byte = 0; byte < width; ++byte) {
    for (std::size_t i = 0; i < count; ++i) out[i * width + byte] = bytes[byte * count + i];
  }
  return page;
}

Result<PagePtr> plain_of_bools(ByteCursor in, bool is_rle, std::size_t count) {
  PagePtr page = std::make_shared<PageBuffer>(count);
  auto* const out = reinterpret_cast<std::uint8_t*>(page->data());
  const std::string_view bytes = in.take(is_rle ? in.fixed(4) : (count + 7) / 8);
  if (!in.ok() || (is_rle && !RleDecoder(bytes, 1).read(out, count))) return malformed_page();
  if (!is_rle) unpack(&bytes.front(), 0, 1, out, count);
  return page;
}

}  // namespace

Error malformed_page() { return codec::corrupt_file("a page does not hold the values that its header declares"); }

bool RleDecoder::begin_run() {
  const std::uint64_t header = bytes_.varint();
  if (header > UINT32_MAX || bits_ > 32) return false;
  const bool is_packed = header % 2 == 1;
  left_ = is_packed ? header / 2 * 8 : header / 2;
  packed_ = is_packed && bits_ > 0 ? bytes_.rest().data() : nullptr;
  bit_ = 0;
  // Some writers do not pad the last group.
  if (packed_ != nullptr)
    left_ = bytes_.take(std::min<std::uint64_t>(header / 2 * bits_, bytes_.rest().size())).size() * 8 / bits_;
  else value_ = bytes_.fixed((bits_ + 7) / 8);
  return bytes_.ok();
}

template <typename T>
bool RleDecoder::read(T* out, std::size_t count) {
  while (count > 0) {
    if (left_ == 0 && !begin_run()) return false;
    const std::size_t size = std::min<std::uint64_t>(left_, count);
    if (packed_ != nullptr) unpack(packed_, bit_, bits_, out, size);
    else std::fill_n(out, size, static_cast<T>(value_));
    bit_ += size * bits_;
    left_ -= size;
    count -= size;
    out += size;
  }
  return true;
}
template bool RleDecoder::read(std::uint8_t* out, std::size_t count);
template bool RleDecoder::read(std::uint32_t* out, std::size_t count);

Result<PagePtr> to_plain(std::string_view bytes, Encoding encoding, PhysicalType type, std::size_t width,
                         std::size_t count) {
  if (count == 0) return std::make_shared<PageBuffer>(0);
  const bool is_variable = type == PhysicalType::byte_array;
  if (type == PhysicalType::boolean && (encoding == Encoding::plain || encoding == Encoding::rle))
    return plain_of_bools(ByteCursor(bytes), encoding == Encoding::rle, count);
  if (encoding == Encoding::delta && (type == PhysicalType::int32 || type == PhysicalType::int64))
    return plain_of_deltas(ByteCursor(bytes), width, count);
  if ((encoding == Encoding::delta_length || encoding == Encoding::delta_bytes) && type >= PhysicalType::byte_array)
    return plain_of_delta_strings(bytes, encoding == Encoding::delta_bytes, is_variable ? 0 : width, count);
  if (encoding == Encoding::byte_stream_split && !is_variable) return plain_of_split(bytes, width, count);
  return Error(
      ErrorCode::unsupported,
      fmt::format("Parquet encoding {} is not supported for this type. Hint: write the file with default encodings",
                  static_cast<std::uint64_t>(encoding)));
}

}  // namespace varpulis::formats::parquet
