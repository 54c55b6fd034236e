#pragma once
// Which addresses may be reached on behalf of a tenant's program.
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "net/ip_address.h"

namespace varpulis::net {

/// The public network, and what is allowed beside it. An address that carries another one (IPv4 within IPv6) is judged by that. Names are judged by
/// the addresses that they have at the moment of connecting, see Address::egress.
class Egress {
 public:
  /// `allowed`: networks such as `10.0.0.0/8`, or single addresses. Errors: one is neither.
  [[nodiscard]] static Result<Egress> allowing(const std::vector<std::string>& allowed);

  /// What the address is that keeps it from being reached, such as "a private address"; empty: it may be reached. Text that is no address may not.
  [[nodiscard]] std::string_view refuses(std::string_view address) const;
  /// The same as a sentence for users, with the remedy; `host` is what they wrote.
  [[nodiscard]] std::string refusal(std::string_view host, std::string_view address) const;

 private:
  std::vector<IpNetwork> allowed_;
};

}  // namespace varpulis::net
