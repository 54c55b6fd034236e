#pragma once
// Signing in with a provider of OpenID Connect, which is known by its address alone: it publishes the rest.
#include <memory>
#include <string>

#include "identity/oauth.h"
#include "identity/sign_in.h"
#include "net/loop.h"

namespace varpulis::identity {

struct OidcSettings {
  std::string issuer;  // as its tokens name it, letter by letter; https, unless it is on this machine
  ClientSettings client;
  std::string scope = "openid profile email";
  std::string groups_claim = "groups";
  RoleRules roles;
  std::string ca_file;  // authorities for the provider's certificate; empty: the authorities that the system knows
};

class OidcProvider final : public SignInProvider {
 public:
  /// Errors: settings that lack something, an issuer in the clear. `loop` outlives the provider.
  [[nodiscard]] static Result<std::unique_ptr<OidcProvider>> open(net::Loop& loop, OidcSettings settings, Surroundings surroundings);
  ~OidcProvider() override;
  OidcProvider(const OidcProvider&) = delete;
  OidcProvider& operator=(const OidcProvider&) = delete;

  void start(std::function<void(Result<SignInStart>)> done) override;
  void finish(std::string_view query, std::string_view cookie, std::function<void(Result<ExternalUser>)> done) override;

 private:
  struct Work;
  explicit OidcProvider(std::unique_ptr<Work> work);
  std::unique_ptr<Work> work_;
};

}  // namespace varpulis::identity
