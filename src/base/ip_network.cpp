#include "base/ip_network.h"

#include <algorithm>
#include <charconv>

namespace varpulis {
namespace {

std::optional<unsigned> address_number(std::string_view digits, int base) {
  if (digits.empty() || digits.size() > 4 || (base == 10 && digits.size() > 1 && digits[0] == '0')) return std::nullopt;
  unsigned number = 0;
  const char* const end = &digits.back() + 1;
  if (std::from_chars(&digits.front(), end, number, base).ptr != end) return std::nullopt;
  return number;
}

bool append_address_byte(IpAddress& address, unsigned value) {
  if (value > 255 || address.bits == 128) return false;
  address.bytes[address.bits / 8] = static_cast<std::uint8_t>(value);
  address.bits += 8;
  return true;
}

bool append_dotted_decimal(IpAddress& address, std::string_view text) {
  for (int part = 0; part < 4; ++part) {
    const std::size_t dot = text.find('.');
    const std::optional<unsigned> number = address_number(text.substr(0, dot), 10);
    if ((dot == std::string_view::npos) != (part == 3) || !number || !append_address_byte(address, *number))
      return false;
    if (part < 3) text.remove_prefix(dot + 1);
  }
  return true;
}

/// Zero or more groups, separated by colons. The end of an address may be in dotted decimal.
bool append_hex_groups(IpAddress& address, std::string_view text, bool is_end) {
  if (text.empty()) return true;
  while (true) {
    const std::size_t colon = text.find(':');
    const bool is_last = colon == std::string_view::npos;
    const std::optional<unsigned> group = address_number(text.substr(0, colon), 16);
    if (!group) return is_last && is_end && append_dotted_decimal(address, text);
    if (!append_address_byte(address, *group / 256) || !append_address_byte(address, *group % 256)) return false;
    if (is_last) return true;
    text.remove_prefix(colon + 1);
  }
}

}  // namespace

std::optional<IpAddress> IpAddress::parse(std::string_view text) {
  IpAddress address;
  if (text.find(':') == std::string_view::npos)
    return append_dotted_decimal(address, text) ? std::optional(address) : std::nullopt;
  text = text.substr(0, text.find('%'));
  const std::size_t gap = text.find("::");
  if (!append_hex_groups(address, text.substr(0, gap), gap == std::string_view::npos)) return std::nullopt;
  if (gap == std::string_view::npos) return address.bits == 128 ? std::optional(address) : std::nullopt;
  IpAddress tail;
  if (!append_hex_groups(tail, text.substr(gap + 2), true) || address.bits + tail.bits >= 128) return std::nullopt;
  std::copy_n(tail.bytes.data(), tail.bits / 8, address.bytes.data() + (128 - tail.bits) / 8);
  address.bits = 128;
  return address;
}

std::optional<IpNetwork> IpNetwork::parse(std::string_view text) {
  const std::size_t slash = text.find('/');
  const std::optional<IpAddress> base = IpAddress::parse(text.substr(0, slash));
  if (!base) return std::nullopt;
  if (slash == std::string_view::npos) return IpNetwork{*base, base->bits};
  const std::optional<unsigned> length = address_number(text.substr(slash + 1), 10);
  if (!length || *length > base->bits) return std::nullopt;
  return IpNetwork{*base, *length};
}

bool IpNetwork::contains(const IpAddress& other) const {
  const std::size_t whole = prefix_bits / 8, rest = prefix_bits % 8;
  if (other.bits != address.bits || !std::equal(other.bytes.data(), other.bytes.data() + whole, address.bytes.data()))
    return false;
  return rest == 0 || (other.bytes[whole] ^ address.bytes[whole]) >> (8 - rest) == 0;
}

}  // namespace varpulis
