#pragma once
// What declarations of `http` connectors say about the server that is asked.
#include <chrono>
#include <map>
#include <string>
#include <string_view>

#include "base/secret.h"
#include "catalog/lookup.h"
#include "net/address.h"

namespace varpulis::connect {

/// An invalid argument, with the connector's name.
[[nodiscard]] Error wrong_http_setting(const catalog::ConnectorSettings& settings, std::string_view why);

/// Headers of a request.
class RequestHeaders {
 public:
  /// Replaces one of that name, whatever its case.
  void set(std::string_view name, std::string_view value);
  void set_if_missing(std::string_view name, std::string_view value);
  /// Names in small letters.
  [[nodiscard]] bool has(const std::string& name) const { return lines_.contains(name); }
  /// Each with its line end.
  [[nodiscard]] std::string text() const;

 private:
  std::map<std::string, Secret> lines_;  // by name in small letters
};

struct HttpPeer {
  net::Address server;
  std::string target;      // path and query
  RequestHeaders headers;  // with credentials, and those of the parameter `headers`
  std::chrono::milliseconds timeout{5'000};
};

/// Errors: no address, headers that are none.
[[nodiscard]] Result<HttpPeer> http_peer(const catalog::ConnectorSettings& settings);

}  // namespace varpulis::connect
