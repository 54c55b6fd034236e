#include "apps/varpulis/cli/listen_address.h"

#include <charconv>

namespace varpulis::app {

Result<net::Address> listen_address(std::string_view option, std::string_view text) {
  net::Address address{.host = "127.0.0.1", .port = 0, .tls = std::nullopt};
  std::string_view port = text;
  if (const std::size_t colon = text.rfind(':'); colon != std::string_view::npos) {
    port = text.substr(colon + 1);
    std::string_view host = text.substr(0, colon);
    if (host.starts_with('[') && host.ends_with(']')) host = host.substr(1, host.size() - 2);
    address.host = host;
  }
  const auto read = std::from_chars(port.data(), port.data() + port.size(), address.port);
  if (read.ec != std::errc() || read.ptr != port.data() + port.size() || address.host.empty()) {
    return Error(ErrorCode::invalid_argument,
                 fmt::format("--{} must be a port or a local ADDRESS:PORT, such as 9090 or 0.0.0.0:9090, got `{}`",
                             option, text));
  }
  return address;
}

}  // namespace varpulis::app
