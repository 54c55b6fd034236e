#pragma once
// Addresses of servers: scheme://[user[:password]@]host[:port][/name][?parameter=value&...], percent-encoded as RFC 3986 says.
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "clients/settings.h"

namespace varpulis::clients {

/// `%40` is `@`; a `%` that no two hexadecimal digits follow is itself.
inline std::string decoded(std::string_view text) {
  const auto digit = [](char c) { return c >= '0' && c <= '9' ? c - '0' : (c | 32) >= 'a' && (c | 32) <= 'f' ? (c | 32) - 'a' + 10 : -1; };
  std::string out;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const int high = text[i] == '%' && i + 2 < text.size() ? digit(text[i + 1]) : -1;
    const int low = high < 0 ? -1 : digit(text[i + 2]);
    if (low < 0) {
      out += text[i];
      continue;
    }
    out += static_cast<char>(high * 16 + low);
    i += 2;
  }
  return out;
}

struct Address {
  std::string user, host, port, name;  // empty where the address does not say them
  Secret password;
  std::vector<std::pair<std::string, std::string>> parameters;

  Address() = default;
  /// The connector's `username` and `password` win over those in its `url`. Passwords that were not encoded are understood as far as
  /// they can be told from the rest.
  explicit Address(const Settings& settings) {
    const Secret url(settings.get("url"));
    std::string_view rest = url.reveal();
    if (const std::size_t scheme = rest.find("://"); scheme != std::string_view::npos) rest.remove_prefix(scheme + 3);
    take_parameters(rest);
    if (const std::size_t at = rest.rfind('@'); at != std::string_view::npos) {
      const std::string_view credentials = rest.substr(0, at);
      const std::size_t colon = credentials.find(':');
      user = decoded(credentials.substr(0, colon));
      if (colon != std::string_view::npos) password = Secret(decoded(credentials.substr(colon + 1)));
      rest.remove_prefix(at + 1);
    }
    if (const std::size_t slash = rest.find('/'); slash != std::string_view::npos) {
      name = decoded(rest.substr(slash + 1));
      rest = rest.substr(0, slash);
    }
    // The colons of an IPv6 address are in brackets.
    const std::size_t bracket = rest.starts_with('[') ? rest.find(']') : std::string_view::npos;
    const std::size_t colon = rest.find(':', bracket == std::string_view::npos ? 0 : bracket);
    if (colon != std::string_view::npos) port = rest.substr(colon + 1);
    host = bracket == std::string_view::npos ? decoded(rest.substr(0, colon)) : std::string(rest.substr(1, bracket - 1));
    if (const std::string given = settings.get("username"); !given.empty()) user = given;
    if (const Secret given(settings.get("password")); !given.empty()) password = given;
  }

 private:
  /// They begin at a `?` behind which a name and `=` stand, or nothing: a password may hold the character too.
  void take_parameters(std::string_view& rest) {
    for (std::size_t mark = rest.find('?'); mark != std::string_view::npos; mark = rest.find('?', mark + 1)) {
      std::string_view pairs = rest.substr(mark + 1);
      const std::size_t name_end = std::min(pairs.find_first_of("=&@:/?"), pairs.size());
      if (!pairs.empty() && (name_end == 0 || name_end == pairs.size() || pairs[name_end] != '=')) continue;
      rest = rest.substr(0, mark);
      while (!pairs.empty()) {
        const std::string_view pair = pairs.substr(0, pairs.find('&'));
        pairs.remove_prefix(std::min(pair.size() + 1, pairs.size()));
        const std::size_t equals = std::min(pair.find('='), pair.size());
        parameters.emplace_back(decoded(pair.substr(0, equals)), decoded(pair.substr(std::min(equals + 1, pair.size()))));
      }
      return;
    }
  }
};

}  // namespace varpulis::clients
