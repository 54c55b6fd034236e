#include "apps/varpulis/cluster/members/own_addresses.h"

#include <arpa/inet.h>
#include <ifaddrs.h>
#include <net/if.h>
#include <netdb.h>
#include <unistd.h>

#include "net/ip_address.h"

namespace varpulis::app {
namespace {

constexpr unsigned engine_ports = 4, engine_ports_distance = 20, engine_port_attempts = 100, port_number_max = 65535;

bool can_bind(const std::string& host, unsigned port) {
  addrinfo wanted{};
  wanted.ai_socktype = SOCK_STREAM;
  addrinfo* found = nullptr;
  if (::getaddrinfo(host.c_str(), std::to_string(port).c_str(), &wanted, &found) != 0) return false;
  const int socket = ::socket(found->ai_family, SOCK_STREAM | SOCK_CLOEXEC, 0), yes = 1;
  // As the engines do: what is left of closed connections is no obstacle.
  const bool is_free = socket >= 0 && ::setsockopt(socket, SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes) == 0 &&
                       ::bind(socket, found->ai_addr, found->ai_addrlen) == 0;
  if (socket >= 0) ::close(socket);
  ::freeaddrinfo(found);
  return is_free;
}

in_addr number_in(const sockaddr* address) { return reinterpret_cast<const sockaddr_in*>(address)->sin_addr; }

}  // namespace

std::string own_host_name() {
  std::array<char, 256> name{};
  return ::gethostname(name.data(), name.size() - 1) == 0 ? name.data() : "localhost";
}

std::string own_address_near(const std::string& other) {
  ifaddrs* first = nullptr;
  if (::getifaddrs(&first) != 0) return {};
  const std::unique_ptr<ifaddrs, decltype(&::freeifaddrs)> owner(first, &::freeifaddrs);
  in_addr wanted{};
  const bool is_number = ::inet_pton(AF_INET, other.c_str(), &wanted) == 1;
  std::string best;
  for (const ifaddrs* each = first; each != nullptr; each = each->ifa_next) {
    if (each->ifa_addr == nullptr || each->ifa_addr->sa_family != AF_INET || (each->ifa_flags & IFF_UP) == 0) continue;
    const in_addr own = number_in(each->ifa_addr);
    std::array<char, INET_ADDRSTRLEN> text{};
    ::inet_ntop(AF_INET, &own, text.data(), text.size());
    if (is_number && ((own.s_addr ^ wanted.s_addr) & number_in(each->ifa_netmask).s_addr) == 0) return text.data();
    if (best.empty() && (each->ifa_flags & IFF_LOOPBACK) == 0) best = text.data();
  }
  return best;
}

bool is_own_address(const std::string& host) { return net::IpAddress::parse(host) && can_bind(host, 0); }

Result<std::uint16_t> free_engine_ports(const std::string& bind, unsigned port) {
  constexpr unsigned neighbours = 10, step = (engine_ports + 1) * neighbours;
  unsigned first = port + engine_ports_distance + engine_ports * (port % neighbours);
  for (unsigned attempt = 0; attempt < engine_port_attempts && first + engine_ports - 1 <= port_number_max;
       ++attempt, first += step) {
    unsigned free = 0;
    while (free < engine_ports && can_bind(bind, first + free)) ++free;
    if (free == engine_ports) return static_cast<std::uint16_t>(first);
  }
  return Error(
      ErrorCode::unavailable,
      fmt::format("there are no four free ports at {} above {}: check --bind, or name the first by --engine-port", bind,
                  port));
}

}  // namespace varpulis::app
