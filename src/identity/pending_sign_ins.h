#pragma once
// Attempts to sign in whose browser is at the provider.
#include <chrono>
#include <list>
#include <map>
#include <string>
#include <string_view>

#include "base/result.h"
#include "base/secret.h"
#include "identity/random_bytes.h"

namespace varpulis::identity {

/// All of it unguessable.
struct PendingSignIn {
  std::string state;     // goes through the browser and the provider, and names the attempt
  std::string cookie;    // stays with the browser
  std::string nonce;     // comes back in the provider's token
  Secret verifier;       // shows to the provider that the code is ours (RFC 7636)
  std::chrono::sys_seconds begun;
};

class PendingSignIns {
 public:
  static constexpr std::chrono::minutes lifetime{10};
  /// More than a provider answers meanwhile. Any client can begin attempts, so the oldest makes room, and its user is
  /// told to begin again.
  static constexpr std::size_t pending_max = 10'000;

  [[nodiscard]] const PendingSignIn& begin(std::chrono::sys_seconds now, const RandomBytes& random);
  /// Takes the attempt out, whatever comes of it. Errors: unknown, used, too old, of another browser.
  [[nodiscard]] Result<PendingSignIn> take(std::string_view state, std::string_view cookie, std::chrono::sys_seconds now);
  [[nodiscard]] std::size_t size() const { return by_age_.size(); }

 private:
  std::list<PendingSignIn> by_age_;  // the oldest first
  std::map<std::string_view, std::list<PendingSignIn>::iterator> by_state_;
};

}  // namespace varpulis::identity
