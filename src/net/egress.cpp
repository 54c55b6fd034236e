#include "net/egress.h"

#include <algorithm>
#include <array>

namespace varpulis::net {
namespace {

struct Kind {
  std::string_view network, what;
};

/// The registries of special addresses (RFC 6890 and what has come since), and where clouds keep the keys of a machine. The first that fits counts.
constexpr std::array kinds = {Kind{"169.254.169.254/32", "a cloud metadata address"},
                              Kind{"169.254.170.0/24", "a cloud metadata address"},
                              Kind{"100.100.100.200/32", "a cloud metadata address"},
                              Kind{"192.0.0.192/32", "a cloud metadata address"},
                              Kind{"168.63.129.16/32", "a cloud metadata address"},
                              Kind{"fd00:ec2::/32", "a cloud metadata address"},
                              Kind{"0.0.0.0/8", "an unspecified address"},
                              Kind{"127.0.0.0/8", "a loopback address"},
                              Kind{"169.254.0.0/16", "a link-local address"},
                              Kind{"10.0.0.0/8", "a private address"},
                              Kind{"172.16.0.0/12", "a private address"},
                              Kind{"192.168.0.0/16", "a private address"},
                              Kind{"100.64.0.0/10", "a private address"},
                              Kind{"224.0.0.0/4", "a multicast address"},
                              Kind{"240.0.0.0/4", "a reserved address"},
                              Kind{"192.0.0.0/24", "a reserved address"},
                              Kind{"192.0.2.0/24", "a reserved address"},
                              Kind{"198.18.0.0/15", "a reserved address"},
                              Kind{"198.51.100.0/24", "a reserved address"},
                              Kind{"203.0.113.0/24", "a reserved address"},
                              Kind{"192.88.99.0/24", "a reserved address"},
                              Kind{"::ffff:0.0.0.0/96", ""},  // all others of IPv4
                              Kind{"::/128", "an unspecified address"},
                              Kind{"::1/128", "a loopback address"},
                              Kind{"fe80::/10", "a link-local address"},
                              Kind{"fc00::/7", "a private address"},
                              Kind{"fec0::/10", "a private address"},
                              Kind{"64:ff9b:1::/48", "a private address"},
                              Kind{"ff00::/8", "a multicast address"},
                              Kind{"2001::/23", "a reserved address"},
                              Kind{"2001:db8::/32", "a reserved address"},
                              Kind{"3fff::/20", "a reserved address"},
                              Kind{"2000::/3", ""},
                              Kind{"::/0", "a reserved address"}};

/// Where addresses of IPv6 carry one of IPv4, which a gateway reaches in their place.
struct Carrier {
  std::string_view network;
  std::size_t begin;  // of the inner address, in bytes
};
constexpr std::array carriers = {Carrier{"64:ff9b::/96", 12}, Carrier{"::ffff:0:0:0/96", 12}, Carrier{"2002::/16", 2}};

IpNetwork network(std::string_view text) { return IpNetwork::parse(text).value(); }

std::string_view kind_of(const IpAddress& address) {
  static const auto table = [] {
    std::vector<std::pair<IpNetwork, std::string_view>> parsed;
    parsed.reserve(kinds.size());
    for (const Kind& kind : kinds) parsed.emplace_back(network(kind.network), kind.what);
    return parsed;
  }();
  return std::ranges::find_if(table, [&](const auto& each) { return each.first.contains(address); })->second;  // the last one contains all
}

}  // namespace

Result<Egress> Egress::allowing(const std::vector<std::string>& allowed) {
  Egress egress;
  for (const std::string& text : allowed) {
    VARPULIS_TRY(const IpNetwork each, IpNetwork::parse(text));
    egress.allowed_.push_back(each);
  }
  return egress;
}

std::string_view Egress::refuses(std::string_view text) const {
  const std::optional<IpAddress> address = IpAddress::parse(text);
  if (!address) return "not a valid IP address";
  if (std::ranges::any_of(allowed_, [&](const IpNetwork& each) { return each.contains(*address); })) return {};
  for (const Carrier& carrier : carriers) {
    if (network(carrier.network).contains(*address)) return kind_of(address->inner_v4(carrier.begin));
  }
  return kind_of(*address);
}

std::string Egress::refusal(std::string_view host, std::string_view address) const {
  const std::optional<IpAddress> known = IpAddress::parse(address);
  const std::string number = known ? known->text() : std::string(address);
  const std::string where = host == address ? std::string(host) : fmt::format("{} resolves to {}, which", host, number);
  return fmt::format(
      "{} is {}, and this server does not allow pipelines to connect to it. Hint: an administrator can allow it with "
      "--allow-network {}/{}",
      where, refuses(address), number, known && known->is_v4() ? 32 : 128);
}

}  // namespace varpulis::net
