#include "os/host.h"

#include "os/socket.h"
#include "os/windows/native.h"

namespace varpulis::os {
namespace {

constexpr IpBytes v4_mapped = {0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xff, 0xff};
constexpr std::size_t v4_begin = 12;

void add_addresses(const IP_ADAPTER_ADDRESSES& adapter, std::vector<InterfaceAddress>& found) {
  for (const IP_ADAPTER_UNICAST_ADDRESS* each = adapter.FirstUnicastAddress; each != nullptr; each = each->Next) {
    const auto& [address, size] = each->Address;
    const bool is_v4 = address->sa_family == AF_INET;
    const std::string text = numeric_host({address, static_cast<std::size_t>(size)});
    const bool is_stable = is_v4 || (each->SuffixOrigin != IpSuffixOriginRandom && !text.starts_with("fe80:"));
    const std::optional<IpBytes> bytes = parse_ip(text);
    if (!bytes || !is_stable || each->DadState != IpDadStatePreferred) continue;
    found.push_back({.address = *bytes,
                     .prefix_bits = (is_v4 ? 96U : 0U) + each->OnLinkPrefixLength,
                     .is_loopback = adapter.IfType == IF_TYPE_SOFTWARE_LOOPBACK});
  }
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
  ::inet_ntop(is_v4 ? AF_INET : AF_INET6, &address[is_v4 ? v4_begin : 0], text, sizeof text);
  return text;
}

std::vector<InterfaceAddress> interface_addresses() {
  constexpr ULONG flags = GAA_FLAG_SKIP_ANYCAST | GAA_FLAG_SKIP_MULTICAST | GAA_FLAG_SKIP_DNS_SERVER;
  std::vector<IP_ADAPTER_ADDRESSES> buffer;
  ULONG code = ERROR_BUFFER_OVERFLOW;
  for (ULONG size = 16 * 1024; code == ERROR_BUFFER_OVERFLOW;) {
    buffer.resize(size / sizeof(IP_ADAPTER_ADDRESSES) + 1);
    code = ::GetAdaptersAddresses(AF_UNSPEC, flags, nullptr, buffer.data(), &size);
  }
  std::vector<InterfaceAddress> found;
  for (const IP_ADAPTER_ADDRESSES* each = buffer.data(); code == NO_ERROR && each != nullptr; each = each->Next) {
    if (each->OperStatus == IfOperStatusUp) add_addresses(*each, found);
  }
  return found;
}

std::error_code check_bind(const std::string& host, unsigned port) {
  start_sockets();
  addrinfo wanted{}, *found = nullptr;
  wanted.ai_socktype = SOCK_STREAM;
  if (::getaddrinfo(host.c_str(), std::to_string(port).c_str(), &wanted, &found) != 0)
    return windows_error(WSAEADDRNOTAVAIL);
  const auto probe = static_cast<SOCKET>(open_socket(found->ai_family, SOCK_STREAM, 0));
  const std::error_code error =
      error_unless(probe != INVALID_SOCKET && ::bind(probe, found->ai_addr, static_cast<int>(found->ai_addrlen)) == 0);
  ::closesocket(probe);
  ::freeaddrinfo(found);
  return error;
}

}  // namespace varpulis::os
