#pragma once
// How often clients may ask, and their address.
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "net/http_server.h"
#include "net/ip_address.h"
#include "net/rate_limit.h"

namespace varpulis::server {

/// The client's address. Where the connection comes from one of `proxies`, that is the last one in `forwarded`, what
/// X-Forwarded-For says, that is none of them: a client can forge what precedes it.
[[nodiscard]] std::string client_address(std::string_view peer, std::string_view forwarded, std::span<const net::IpNetwork> proxies);

/// Of requests, for each address and each key by itself. On one thread.
class RequestLimits {
 public:
  using Time = net::RateLimit::Time;

  /// None: there is no limit. Every client's allowance begins anew.
  void set(std::optional<net::RateLimit::Options> options);
  /// An answer: too many came from there of late.
  [[nodiscard]] std::optional<net::HttpAnswer> take_address(std::string_view address, Time now);
  [[nodiscard]] std::optional<net::HttpAnswer> take_key(std::string_view id, Time now);

 private:
  [[nodiscard]] std::optional<net::HttpAnswer> take(net::RateLimit& limit, std::string_view who, std::string_view key, Time now) const;

  std::optional<net::RateLimit::Options> options_;
  std::optional<net::RateLimit> addresses_, keys_;
};

}  // namespace varpulis::server
