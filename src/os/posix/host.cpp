#include "os/host.h"

#include <bit>

#include <arpa/inet.h>
#include <ifaddrs.h>
#include <net/if.h>
#include <netdb.h>

#include "os/posix/native.h"
#include "os/socket.h"

namespace varpulis::os {
namespace {

constexpr IpBytes v4_mapped = {0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xff, 0xff};
constexpr std::size_t v4_begin = 12;

/// On macOS a netmask does not state its family.
std::span<const std::uint8_t> address_bytes(const sockaddr* address, int family) {
  if (family == AF_INET6) return reinterpret_cast<const sockaddr_in6*>(address)->sin6_addr.s6_addr;
  const in_addr& number = reinterpret_cast<const sockaddr_in*>(address)->sin_addr;
  return {reinterpret_cast<const std::uint8_t*>(&number), sizeof number};
}

}  // namespace

std::optional<IpBytes> parse_ip(const std::string& text) {
  if (IpBytes address{}; ::inet_pton(AF_INET6, text.c_str(), address.data()) == 1) return address;
  if (IpBytes address = v4_mapped; ::inet_pton(AF_INET, text.c_str(), &address[v4_begin]) == 1) return address;
  return std::nullopt;
}

std::string format_ip(const IpBytes& address) {
  char text[INET6_ADDRSTRLEN] = {};
  const bool is_v4 = std::equal(address.begin(), address.begin() + v4_begin, v4_mapped.begin());
  return ::inet_ntop(is_v4 ? AF_INET : AF_INET6, &address[is_v4 ? v4_begin : 0], text, sizeof text);
}

std::vector<InterfaceAddress> interface_addresses() {
  ifaddrs* first = nullptr;
  if (::getifaddrs(&first) != 0) return {};
  const std::set<std::string> unstable = unstable_ipv6_addresses();
  std::vector<InterfaceAddress> found;
  for (const ifaddrs* each = first; each != nullptr; each = each->ifa_next) {
    if (each->ifa_addr == nullptr || each->ifa_netmask == nullptr || (each->ifa_flags & IFF_UP) == 0) continue;
    const int family = each->ifa_addr->sa_family;
    if (family != AF_INET && family != AF_INET6) continue;
    InterfaceAddress entry{.address = v4_mapped, .is_loopback = (each->ifa_flags & IFF_LOOPBACK) != 0};
    std::ranges::copy_backward(address_bytes(each->ifa_addr, family), entry.address.end());
    if (entry.address[0] == 0xfe && (entry.address[1] & 0xc0U) == 0x80) continue;  // link-local
    for (const std::uint8_t mask : address_bytes(each->ifa_netmask, family))
      entry.prefix_bits -= static_cast<unsigned>(std::countr_zero(mask));
    if (!unstable.contains(fmt::format("{:02x}", fmt::join(entry.address, "")))) found.push_back(entry);
  }
  ::freeifaddrs(first);
  return found;
}

std::error_code check_bind(const std::string& host, unsigned port) {
  addrinfo wanted{}, *found = nullptr;
  wanted.ai_socktype = SOCK_STREAM;
  if (::getaddrinfo(host.c_str(), std::to_string(port).c_str(), &wanted, &found) != 0)
    return std::make_error_code(std::errc::address_not_available);
  auto [probe, error] = adopt(static_cast<int>(open_socket(found->ai_family, SOCK_STREAM, 0)));
  const int yes = 1;  // as servers do: closed connections that linger are no obstacle
  if (!error) error = error_of(::setsockopt(descriptor(probe), SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes));
  if (!error) error = error_of(::bind(descriptor(probe), found->ai_addr, found->ai_addrlen));
  ::freeaddrinfo(found);
  return error;
}

}  // namespace varpulis::os
