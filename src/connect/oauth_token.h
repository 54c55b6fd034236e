#pragma once
// Access tokens by the client credentials grant of OAuth 2.0 (RFC 6749, section 4.4).
#include <functional>
#include <string>

#include "connect/token_refresher.h"
#include "net/http_client.h"

namespace varpulis::connect {

struct OAuthClient {
  net::HttpUrl endpoint;
  std::string id;
  Secret secret;
  std::string scope;  // may be empty

  /// Makes one request. Errors: `permission_denied` if the endpoint rejects the request, `unavailable` otherwise. They
  /// quote nothing from the response but its status and a standard error code.
  [[nodiscard]] Result<BearerToken> request_token(const std::function<bool()>& is_cancelled) const;
};

}  // namespace varpulis::connect
