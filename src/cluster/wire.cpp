#include "cluster/wire.h"

namespace varpulis::cluster {
namespace {

constexpr std::size_t struct_size_bytes = 4;  // fixed, since the size is known only behind the members

}  // namespace

void WireWriter::put_number(std::uint64_t number) {
  for (; number >= 0x80; number >>= 7U) bytes_ += static_cast<char>(number | 0x80U);
  bytes_ += static_cast<char>(number);
}

std::size_t WireWriter::begin_struct() { return bytes_.append(struct_size_bytes, '\0').size(); }

void WireWriter::end_struct(std::size_t begin) {
  const std::size_t size = bytes_.size() - begin;
  for (std::size_t i = 0; i < struct_size_bytes; ++i)
    bytes_[begin - struct_size_bytes + i] = static_cast<char>(size >> (8 * i));
}

std::uint64_t WireReader::get_number() {
  std::uint64_t number = 0;
  for (unsigned shift = 0; shift < 64 && !rest_.empty(); shift += 7) {
    const auto byte = static_cast<std::uint8_t>(rest_.front());
    rest_.remove_prefix(1);
    number |= std::uint64_t{byte & 0x7fU} << shift;
    if (byte < 0x80) return number;
  }
  is_damaged_ = true;
  return 0;
}

std::string_view WireReader::get_bytes(std::uint64_t size) {
  is_damaged_ = is_damaged_ || size > rest_.size();
  const std::string_view bytes = rest_.substr(0, size);
  rest_.remove_prefix(bytes.size());
  return bytes;
}

std::string_view WireReader::get_struct() {
  std::uint64_t size = 0;
  for (unsigned shift = 0; const char byte : get_bytes(struct_size_bytes))
    size |= std::uint64_t{static_cast<std::uint8_t>(byte)} << std::exchange(shift, shift + 8);
  return get_bytes(size);
}

}  // namespace varpulis::cluster
