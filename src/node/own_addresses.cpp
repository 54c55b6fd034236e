#include "node/own_addresses.h"

#include <bit>

#include "net/address.h"
#include "net/ip_address.h"
#include "os/host.h"

namespace varpulis::node {
namespace {

constexpr unsigned engine_ports = 4, engine_ports_distance = 20, engine_port_attempts = 100, port_number_max = 65535;

bool can_bind(const std::string& host, unsigned port) {
  const std::error_code error = os::check_bind(host, port);
  return error == std::errc::address_family_not_supported && host == "::" ? can_bind("0.0.0.0", port) : !error;
}

}  // namespace

std::string own_host_name() {
  const std::string name = os::host_name();
  return name.empty() ? "localhost" : name;
}

std::string own_address_near(const std::string& other) {
  const std::optional<net::IpAddress> peer = net::IpAddress::parse(other);
  const bool prefers_v4 = !peer || peer->is_v4();
  std::string preferred, fallback;
  for (const auto& [bytes, bits, is_loopback] : os::interface_addresses()) {
    const net::IpNetwork network{.address = {bytes}, .bits = bits};
    if (peer && network.contains(*peer)) return network.address.text();
    std::string& first = network.address.is_v4() == prefers_v4 ? preferred : fallback;
    if (first.empty() && !is_loopback) first = network.address.text();
  }
  return preferred.empty() ? fallback : preferred;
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
  return Error(ErrorCode::unavailable,
               fmt::format("cannot find four free ports on {} above {} for etcd and nats-server. Hint: check --bind, "
                           "or set the first port with --engine-port",
                           bind, port));
}

std::string with_port(const std::string& host, unsigned port) {
  return net::Address{.host = host, .port = static_cast<std::uint16_t>(port)}.text();
}

std::string url_at(std::string_view scheme, const std::string& host, unsigned port) {
  return fmt::format("{}://{}", scheme, with_port(host, port));
}

}  // namespace varpulis::node
