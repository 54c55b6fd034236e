#pragma once
// Signing in with an account at another provider: the browser goes to a provider, and comes back with a code for us.
#include <chrono>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "identity/random_bytes.h"

namespace varpulis::identity {

/// A user's identity by the word of a provider.
struct ExternalUser {
  std::string provider;  // the address of the provider; with `subject` it tells users apart, as names and addresses change hands
  std::string subject;
  std::string name, email;          // may be empty
  bool has_verified_email = false;  // the provider says that the address belongs to the user
  std::vector<std::string> groups;
  std::string role;  // by RoleRules
};

/// The role of a provider's users by their groups.
struct RoleRules {
  struct Rule {
    std::string group, role;
  };
  std::vector<Rule> rules;  // the first that fits counts
  std::string otherwise;    // empty: no other user may sign in

  /// Errors: permission_denied where there is none.
  [[nodiscard]] Result<std::string> role_of(const std::vector<std::string>& groups) const;
};

struct SignInStart {
  std::string address;  // where the browser goes
  /// Has to come back from the same browser, in a cookie (HttpOnly, SameSite=Lax, ten minutes). Without it, an attacker
  /// could lead others into an account of his own.
  std::string cookie;
};

/// What the program hands in.
struct Surroundings {
  std::function<std::chrono::sys_seconds()> date;
  RandomBytes random;
};

/// Made, used and destroyed on the network thread, where `done` is called too, from start() and finish() or later. It may not destroy the
/// provider, and is not called after its end.
class SignInProvider {
 public:
  virtual ~SignInProvider() = default;
  virtual void start(std::function<void(Result<SignInStart>)> done) = 0;
  /// The browser is back: `query` is that of the request, with the code and the state. Each state works once, and for ten minutes.
  virtual void finish(std::string_view query, std::string_view cookie, std::function<void(Result<ExternalUser>)> done) = 0;
};

}  // namespace varpulis::identity
