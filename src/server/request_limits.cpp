#include "server/request_limits.h"

#include <algorithm>

#include "base/json_writer.h"
#include "server/request_text.h"

namespace varpulis::server {

std::string client_address(std::string_view peer, std::string_view forwarded, std::span<const net::IpNetwork> proxies) {
  const auto is_proxy = [proxies](std::string_view address) {
    const std::optional<net::IpAddress> parsed = net::IpAddress::parse(address);
    return parsed && std::ranges::any_of(proxies, [&](const net::IpNetwork& network) { return network.contains(*parsed); });
  };
  std::string address(peer);
  if (proxies.empty() || !is_proxy(address)) return address;
  const std::vector<std::string_view> words = words_of(forwarded);
  for (auto word = words.rbegin(); word != words.rend(); ++word) {
    const std::optional<net::IpAddress> parsed = net::IpAddress::parse(*word);
    if (!parsed) break;
    address = parsed->text();
    if (!is_proxy(address)) break;
  }
  return address;
}

void RequestLimits::set(std::optional<net::RateLimit::Options> options) {
  options_ = options;
  addresses_.reset();
  keys_.reset();
  if (!options) return;
  addresses_.emplace(*options);
  keys_.emplace(*options);
}

std::optional<net::HttpAnswer> RequestLimits::take_address(std::string_view address, Time now) {
  if (!addresses_) return std::nullopt;
  return take(*addresses_, "address", net::rate_key(address), now);
}

std::optional<net::HttpAnswer> RequestLimits::take_key(std::string_view id, Time now) {
  if (!keys_ || id.empty()) return std::nullopt;
  return take(*keys_, "key", id, now);
}

std::optional<net::HttpAnswer> RequestLimits::take(net::RateLimit& limit, std::string_view who, std::string_view key, Time now) const {
  const std::chrono::seconds wait = limit.take(key, now);
  if (wait.count() == 0) return std::nullopt;
  JsonObject text;
  text.set("error", fmt::format("Too many requests: the limit is {:g} per second per {}, with a burst of {:g}. Hint: "
                                "retry after the Retry-After "
                                "interval",
                                options_->per_second, who, options_->burst));
  text.set("code", "rate_limited").set("retry_after_seconds", wait.count());
  return net::HttpAnswer{.status = 429, .body = text.text(), .headers = fmt::format("Retry-After: {}\r\n", wait.count())};
}

}  // namespace varpulis::server
