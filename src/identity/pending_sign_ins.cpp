#include "identity/pending_sign_ins.h"

#include "net/credentials.h"

namespace varpulis::identity {

const PendingSignIn& PendingSignIns::begin(std::chrono::sys_seconds now, const RandomBytes& random) {
  while (!by_age_.empty() && (by_age_.size() >= pending_max || now - by_age_.front().begun >= lifetime)) {
    by_state_.erase(by_age_.front().state);
    by_age_.pop_front();
  }
  by_age_.push_back({.state = unguessable_name(random),
                     .cookie = unguessable_name(random),
                     .nonce = unguessable_name(random),
                     .verifier = Secret(unguessable_name(random)),
                     .begun = now});
  by_state_.emplace(by_age_.back().state, std::prev(by_age_.end()));
  return by_age_.back();
}

Result<PendingSignIn> PendingSignIns::take(std::string_view state, std::string_view cookie, std::chrono::sys_seconds now) {
  const auto refused = [](std::string why) { return Error(ErrorCode::permission_denied, std::move(why)); };
  const auto found = by_state_.find(state);
  if (found == by_state_.end())
    return refused("this login attempt is unknown, was already used, or expired after ten minutes. Hint: log in again");
  const auto place = found->second;
  by_state_.erase(found);
  PendingSignIn taken = std::move(*place);
  by_age_.erase(place);
  if (now - taken.begun >= lifetime) return refused("this login attempt expired after ten minutes. Hint: log in again");
  if (!net::is_same_secret(cookie, taken.cookie))
    return refused(
        "this login attempt was started in another browser, or cookies are disabled. "
        "Hint: enable cookies and log in again in this browser");
  return taken;
}

}  // namespace varpulis::identity
