#pragma once
// Signing in with GitHub, which speaks OAuth 2.0 and describes the user in a document of its own.
#include <memory>
#include <string>

#include "identity/oauth.h"
#include "identity/sign_in.h"
#include "net/loop.h"

namespace varpulis::identity {

struct GithubSettings {
  ClientSettings client;
  /// A user is in two groups: the login, such as `octocat`, and `id:583231`, the number behind it, which stays when a login changes hands.
  RoleRules roles;
  std::string site = "https://github.com";  // a company may have its own
  std::string api = "https://api.github.com";
  std::string ca_file;  // as for OidcSettings
};

class GithubProvider final : public SignInProvider {
 public:
  /// Errors: no client id or secret, addresses in the clear. `loop` outlives the provider.
  [[nodiscard]] static Result<std::unique_ptr<GithubProvider>> open(net::Loop& loop, GithubSettings settings, Surroundings surroundings);

  void start(std::function<void(Result<SignInStart>)> done) override;
  void finish(std::string_view query, std::string_view cookie, std::function<void(Result<ExternalUser>)> done) override;

 private:
  GithubProvider(net::Loop& loop, GithubSettings settings, Surroundings surroundings);
  [[nodiscard]] Result<ExternalUser> user_in(const Result<WebRequests::Answer>& answer) const;

  const GithubSettings settings_;
  const Surroundings surroundings_;
  PendingSignIns pending_;
  WebRequests web_;
};

}  // namespace varpulis::identity
