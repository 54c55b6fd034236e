#include "connect/http_settings.h"

#include <algorithm>

#include "base/time.h"
#include "connect/loaded_lookup.h"
#include "net/credentials.h"
#include "net/http_client.h"

namespace varpulis::connect {
namespace {

std::string in_small_letters(std::string_view name) {
  std::string low(name);
  std::ranges::transform(low, low.begin(), [](char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c + 32) : c; });
  return low;
}

/// The address with the topic below it.
std::string url_with_topic(const catalog::ConnectorSettings& settings) {
  std::string url(text_of(settings, settings.find("url") == nullptr ? "base_url" : "url"));
  if (const std::string_view topic = text_of(settings, "topic"); !topic.empty()) {
    if (!url.ends_with('/') && !topic.starts_with('/')) url += '/';
    url += topic;
  }
  return url;
}

/// Those of the parameter `headers`, one a line.
Result<void> add_own_headers(const catalog::ConnectorSettings& settings, RequestHeaders& headers) {
  std::string_view lines = text_of(settings, "headers");
  while (!lines.empty()) {
    std::string_view line = lines.substr(0, lines.find('\n'));
    lines.remove_prefix(std::min(lines.size(), line.size() + 1));
    if (line.ends_with('\r')) line.remove_suffix(1);
    if (line.empty()) continue;
    const std::size_t colon = line.find(':');
    const bool is_clean = std::ranges::none_of(line, [](char c) { return (c >= 0 && c < 0x20 && c != '\t') || c == 0x7f; });
    if (colon == std::string_view::npos || colon == 0 || line.substr(0, colon).find(' ') != std::string_view::npos || !is_clean) {
      return wrong_http_setting(
          settings,
          "`headers` contains an invalid line. Hint: use one `Name: value` per line, without control characters");
    }
    const std::size_t value = line.find_first_not_of(" \t", colon + 1);
    headers.set(line.substr(0, colon), value == std::string_view::npos ? std::string_view() : line.substr(value));
  }
  return {};
}

}  // namespace

Error wrong_http_setting(const catalog::ConnectorSettings& settings, std::string_view why) {
  return Error(ErrorCode::invalid_argument, fmt::format("connector {}: {}", settings.connector, why));
}

void RequestHeaders::set(std::string_view name, std::string_view value) {
  lines_[in_small_letters(name)] = Secret(fmt::format("{}: {}\r\n", name, value));
}

void RequestHeaders::set_if_missing(std::string_view name, std::string_view value) {
  if (!has(in_small_letters(name))) set(name, value);
}

std::string RequestHeaders::text() const {
  std::string all;
  for (const auto& [name, line] : lines_) all += line.reveal();
  return all;
}

Result<HttpPeer> http_peer(const catalog::ConnectorSettings& settings) {
  const std::string address = url_with_topic(settings);
  if (address.empty())
    return wrong_http_setting(settings, "missing parameter `url`. Hint: set it to the URL of the endpoint");
  Result<net::HttpUrl> url = net::HttpUrl::parse(address);
  if (!url) return wrong_http_setting(settings, url.error().message());
  HttpPeer peer{.server = std::move(url->server), .target = std::move(url->target), .headers = {}};
  if (peer.server.tls) {
    peer.server.tls = net::Tls{.ca_file = std::string(text_of(settings, "ca_file")),
                               .certificate_file = std::string(text_of(settings, "certificate_file")),
                               .key_file = std::string(text_of(settings, "key_file"))};
  }
  if (const data::Value* const timeout = settings.find("timeout"); timeout != nullptr && timeout->kind() == data::Kind::duration) {
    peer.timeout = std::chrono::milliseconds(std::max<std::int64_t>(static_cast<std::int64_t>(timeout->as_duration()) / (ns_per_s / 1000), 1));
  }
  peer.headers.set("Host", url->host);
  peer.headers.set("User-Agent", "varpulis");
  std::string_view user = text_of(settings, "username"), password = text_of(settings, "password");
  if (user.empty() && password.empty()) {
    user = url->user;
    password = url->password.reveal();
  }
  if (!user.empty() || !password.empty()) peer.headers.set("Authorization", net::basic_authorization(user, password));
  if (const std::string_view token = text_of(settings, "token"); !token.empty()) peer.headers.set("Authorization", fmt::format("Bearer {}", token));
  VARPULIS_CHECK(add_own_headers(settings, peer.headers));
  return peer;
}

}  // namespace varpulis::connect
