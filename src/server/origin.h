#pragma once
// Which web pages may call the server. A browser sends requests for any page that its user opens, with all that the
// machine may reach.
#include <string>
#include <string_view>
#include <vector>

namespace varpulis::server {

/// Whether this names the machine itself: `localhost`, `127.0.0.1:9000`, `[::1]`.
[[nodiscard]] bool is_local_host(std::string_view host);

/// Whether a request comes from a page of the server itself, which is called `host` by the request, and `public_url` by
/// the operator (may be empty). Browsers name the origin of all requests that change something.
[[nodiscard]] bool is_own_page(std::string_view origin, std::string_view host, std::string_view public_url);

class Origins {
 public:
  /// `https://example.org`, and `*` for all; without any, pages of this machine.
  explicit Origins(std::vector<std::string> allowed = {}) : allowed_(std::move(allowed)) {}
  /// Empty, as of callers that are no pages, is allowed.
  [[nodiscard]] bool allows(std::string_view origin) const;
  /// Headers of an answer to such a page.
  [[nodiscard]] std::string headers(std::string_view origin) const;
  [[nodiscard]] const std::vector<std::string>& allowed() const { return allowed_; }

 private:
  std::vector<std::string> allowed_;
};

}  // namespace varpulis::server
