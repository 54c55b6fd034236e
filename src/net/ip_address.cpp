#include "net/ip_address.h"

#include <algorithm>
#include <charconv>

#include "os/host.h"

namespace varpulis::net {
namespace {

constexpr std::size_t v4_begin = 12;
constexpr unsigned v4_bits = 32, all_bits = 128;

}  // namespace

std::optional<IpAddress> IpAddress::parse(std::string_view text) {
  const std::optional<os::IpBytes> parsed = os::parse_ip(std::string(text.substr(0, text.find('%'))));
  return parsed ? std::optional(IpAddress{*parsed}) : std::nullopt;
}

bool IpAddress::is_v4() const {
  static constexpr std::array<std::uint8_t, v4_begin> mapped = {0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xff, 0xff};
  return std::equal(mapped.begin(), mapped.end(), bytes.begin());
}

std::string IpAddress::text() const { return os::format_ip(bytes); }

IpAddress IpAddress::inner_v4(std::size_t begin) const {
  IpAddress inner{{0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xff, 0xff}};
  std::copy_n(bytes.begin() + static_cast<std::ptrdiff_t>(begin), bytes.size() - v4_begin, inner.bytes.begin() + v4_begin);
  return inner;
}

Result<IpNetwork> IpNetwork::parse(std::string_view text) {
  const Error wrong(ErrorCode::invalid_argument,
                    fmt::format("invalid network `{}`. Hint: use CIDR notation, such as 10.0.0.0/8 or ::1/128", text));
  const std::size_t slash = std::min(text.find('/'), text.size());
  const std::optional<IpAddress> address = IpAddress::parse(text.substr(0, slash));
  if (!address) return wrong;
  IpNetwork network{.address = *address};
  if (slash == text.size()) return network;
  const std::string_view bits = text.substr(slash + 1);
  const auto [end, error] = std::from_chars(bits.data(), bits.data() + bits.size(), network.bits);
  const bool is_short = text.substr(0, slash).find(':') == std::string_view::npos;
  if (error != std::errc() || end != bits.data() + bits.size() || network.bits > (is_short ? v4_bits : all_bits)) return wrong;
  if (is_short) network.bits += all_bits - v4_bits;
  return network;
}

bool IpNetwork::contains(const IpAddress& other) const {
  const std::size_t whole = bits / 8;
  if (!std::equal(address.bytes.begin(), address.bytes.begin() + static_cast<std::ptrdiff_t>(whole), other.bytes.begin())) return false;
  const unsigned rest = bits % 8;
  return rest == 0 || (address.bytes[whole] ^ other.bytes[whole]) >> (8 - rest) == 0;
}

}  // namespace varpulis::net
