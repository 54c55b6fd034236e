#pragma once
// Users sign in: by a password, or by the word of a provider. What they may do follows from their role, which is looked
// up for each request.
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "base/clock.h"
#include "base/mutex.h"
#include "base/secret.h"
#include "identity/password.h"
#include "identity/sessions.h"
#include "identity/sign_in.h"
#include "identity/token.h"
#include "server/sign_in_attempts.h"
#include "tenancy/directory.h"
#include "tenancy/tiers.h"

namespace varpulis::server {

using UserPtr = std::shared_ptr<const tenancy::User>;

[[nodiscard]] identity::RandomBytes random_bytes_by(const tenancy::Chance& chance);

/// Any thread may call everything. What checks or stores passwords takes about 0.2 s; that and all that begins or ends sessions is not for the
/// network thread.
class SignIn {
 public:
  /// The user that the options of the server make. The name is reserved.
  static constexpr std::string_view administrator = "admin";

  struct Settings {
    Secret secret;  // signs tokens
    identity::SessionLimits limits;
    /// Keeps them for the next start.
    std::function<Result<void>(const std::string& text)> keep = nullptr;
    /// Other coordinators go by what is kept: a session has not ended before that.
    bool is_shared = false;
    std::string own_tenant;  // in which users of the server as a whole work
    bool allows_registration = false;
    std::function<tenancy::Quota(std::string_view tier)> quota_of = nullptr;  // for tenants of self-registered users
  };
  /// `directory` and `clock` outlive it; `sessions` are open already. Errors: a secret that is too short.
  [[nodiscard]] static Result<std::unique_ptr<SignIn>> open(tenancy::Directory& directory, Clock& clock, const tenancy::Chance& chance, identity::Sessions sessions, Settings settings);

  struct SignedIn {
    UserPtr user;
    std::string session_id;
    Secret token;
  };
  /// Zero: the next attempt may come. Else try again after that time.
  [[nodiscard]] std::chrono::seconds wait(std::string_view address, std::string_view name) { return attempts_.take(address, name, clock_.now()); }
  /// Errors: permission_denied, the same and after the same time whatever was wrong.
  [[nodiscard]] Result<SignedIn> with_password(std::string_view name, std::string_view password);
  /// By the word of a provider; `method` is `oidc` or `github`. The first sign-in makes a user of the server as a
  /// whole.
  [[nodiscard]] Result<SignedIn> as(const identity::ExternalUser& external, std::string_view method);
  [[nodiscard]] bool allows_registration() const { return settings_.allows_registration; }
  /// A new user with a tenant of its own, `organisation`. Errors: of the name or the password, or one that is taken.
  [[nodiscard]] Result<SignedIn> with_new_account(const std::string& name, std::string_view password, std::string email, std::string organisation);
  /// The same session with a token that has the user's name and role of today.
  [[nodiscard]] Result<SignedIn> renew(const std::string& session_id);
  /// After an error it has ended here, but may be open again under the next leader.
  [[nodiscard]] Result<void> sign_out(const std::string& session_id);

  struct Known {
    UserPtr user;
    identity::Session session;
  };
  /// For every request: whose token this is. Errors: permission_denied, with the reason. On the network thread, too.
  [[nodiscard]] Result<Known> use(std::string_view token);
  /// The same for a caller that use() accepted, without the next idle time beginning.
  [[nodiscard]] bool is_signed_in(const tenancy::Caller& caller);
  /// The tenant in which a user works.
  [[nodiscard]] const std::string& tenant_of(const tenancy::User& user) const { return user.tenant.empty() ? settings_.own_tenant : user.tenant; }
  /// Without the provider, which stands in the names of its users.
  [[nodiscard]] static std::string display_name(const tenancy::User& user);

  /// `user` lacks id, time and password. Errors: of the name or the password, or one that is taken.
  [[nodiscard]] Result<UserPtr> add(tenancy::User user, std::string_view password);
  /// What is not named stays. A user disabled or given another password is signed out but for `kept`.
  struct Change {
    std::optional<tenancy::User::Role> role;
    std::optional<bool> is_disabled;
    std::optional<Secret> password;
  };
  [[nodiscard]] Result<void> change(const tenancy::User& user, const Change& change, std::string_view kept_session = {});
  /// Errors: permission_denied, `current` is not the password.
  [[nodiscard]] Result<void> change_password(const tenancy::User& user, std::string_view current, const std::string& next, std::string_view kept_session);
  /// There is an `admin` of the server with this password.
  [[nodiscard]] Result<void> keep_administrator(std::string_view password);

  /// Now and then, and at the end with `at_once`: keeps when sessions were last used. Why something was not kept since the last call; empty: all was.
  [[nodiscard]] std::string look_after(bool at_once = false);

 private:
  SignIn(tenancy::Directory& directory, Clock& clock, const tenancy::Chance& chance, identity::TokenSigner signer, identity::Sessions sessions, Settings settings);
  [[nodiscard]] std::chrono::sys_seconds date() const;
  [[nodiscard]] bool is_open(const tenancy::User& user) const;
  [[nodiscard]] Result<std::string> stored(std::string_view password) const { return identity::stored_password(password, random_); }
  [[nodiscard]] Result<UserPtr> insert(tenancy::User user, std::string_view password);
  [[nodiscard]] Result<SignedIn> begin(const UserPtr& user, std::string_view method);
  [[nodiscard]] SignedIn signed_in(const UserPtr& user, const identity::Session& session) const;
  [[nodiscard]] Result<void> end_all(const std::string& user_id, std::string_view kept_session);
  /// What fails is told by look_after(), and is an error where sessions are shared.
  [[nodiscard]] Result<void> keep();

  tenancy::Directory& directory_;
  Clock& clock_;
  const tenancy::Chance chance_;
  const identity::RandomBytes random_;
  const identity::TokenSigner signer_;
  const Settings settings_;
  SignInAttempts attempts_;

  Mutex mutex_;
  identity::Sessions sessions_ VARPULIS_GUARDED_BY(mutex_);
  std::uint64_t changes_ VARPULIS_GUARDED_BY(mutex_) = 0;  // of the sessions
  std::string trouble_ VARPULIS_GUARDED_BY(mutex_);

  Mutex keeping_;                                         // taken before mutex_
  std::uint64_t kept_ VARPULIS_GUARDED_BY(keeping_) = 0;  // as changes_ was
  std::int64_t looked_at_ = 0;  // by look_after(), which one thread calls
};

}  // namespace varpulis::server
