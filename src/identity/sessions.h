#pragma once
// Which users are signed in, from where on, and until when. A token of ours (token.h) counts as long as the session
// that it names.
#include <chrono>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "identity/random_bytes.h"

namespace varpulis::identity {

struct Session {
  std::string id;  // opens nothing by itself: the token that names it is signed
  std::string user_id;
  std::string auth_method;  // as in the token
  std::chrono::sys_seconds begun, used;
};

struct SessionLimits {
  std::chrono::seconds idle = std::chrono::minutes(30);
  std::chrono::seconds absolute = std::chrono::hours(24);
  std::size_t per_user_max = 5;
  std::size_t all_max = 100'000;
};

/// One thread at a time. `now` is the time of day; after a step backwards sessions live longer by it.
class Sessions {
 public:
  explicit Sessions(const SessionLimits& limits = {}) : limits_(limits) {}

  struct Begun {
    Session session;
    std::vector<Session> ended;  // the user's oldest ones, which made room
  };
  /// Errors: as many sessions of all users as there may be.
  [[nodiscard]] Result<Begun> begin(std::string_view user_id, std::string_view auth_method, std::chrono::sys_seconds now, const RandomBytes& random);
  /// To be called for every request of a signed-in user: checks both limits, and starts the idle time anew. Errors:
  /// sign in again.
  [[nodiscard]] Result<Session> use(std::string_view id, std::chrono::sys_seconds now);
  /// Of a user, the oldest first.
  [[nodiscard]] std::vector<Session> of_user(std::string_view user_id, std::chrono::sys_seconds now) const;
  /// The user signs out. False: there was no such session.
  bool end(std::string_view id);
  /// After a change of password or role, or when the user is disabled: all sessions but the one of `kept`. Returns how many.
  std::size_t end_all(std::string_view user_id, std::string_view kept = {});

  /// One line for each session that counts, to be kept for the next start of the program.
  [[nodiscard]] std::string text(std::chrono::sys_seconds now) const;
  /// What text() wrote. Errors: a line that cannot be read, another release, more sessions than there may be.
  [[nodiscard]] static Result<Sessions> read(std::string_view text, std::chrono::sys_seconds now, const SessionLimits& limits = {});

 private:
  using ById = std::map<std::string, Session, std::less<>>;
  [[nodiscard]] Result<void> check(const Session& session, std::chrono::sys_seconds now) const;
  void erase(ById::iterator session);
  void forget_expired(const std::vector<std::string>& ids, std::chrono::sys_seconds now);

  SessionLimits limits_;
  ById all_;
  std::map<std::string, std::vector<std::string>, std::less<>> of_users_;  // their ids, the oldest first
};

}  // namespace varpulis::identity
