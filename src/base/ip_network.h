#pragma once
#include <array>
#include <cstdint>
#include <optional>
#include <string_view>

namespace varpulis {

struct IpAddress {
  std::array<std::uint8_t, 16> bytes{};
  std::size_t bits = 0;  // 32 or 128

  /// Dotted decimal without leading zeros, or IPv6 as in RFC 4291, section 2.2. An IPv6 zone (`%eth0`) is ignored.
  [[nodiscard]] static std::optional<IpAddress> parse(std::string_view text);
};

struct IpNetwork {
  IpAddress address;
  std::size_t prefix_bits = 0;

  /// `address/length`, or one address. Bits after the prefix are ignored.
  [[nodiscard]] static std::optional<IpNetwork> parse(std::string_view text);
  /// False for an address of the other family.
  [[nodiscard]] bool contains(const IpAddress& other) const;
};

}  // namespace varpulis
