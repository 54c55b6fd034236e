#include "server/sign_in.h"

#include <algorithm>

#include "base/time.h"
#include "tenancy/limits.h"

namespace varpulis::server {
namespace {

constexpr std::int64_t keep_interval = ns_per_minute;  // for the times when sessions were used
constexpr std::size_t hash_digits = 64;

Error wrong_password() {
  return {ErrorCode::permission_denied,
          "incorrect username or password, or the account is disabled. Hint: try again, or ask an administrator to "
          "check the account"};
}

Result<void> check_name(std::string_view name) {
  constexpr std::size_t characters_max = 64;
  const auto is_plain = [](char c) { return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || std::string_view("._-@+").find(c) != std::string_view::npos; };
  if (name.empty() || name.size() > characters_max || !std::ranges::all_of(name, is_plain)) {
    return Error(ErrorCode::invalid_argument,
                 fmt::format("invalid username. Hint: use 1 to {} characters from letters, digits and . _ - @ +",
                             characters_max));
  }
  // Else a user could take it before the server's administrator does, and would become that.
  if (name == SignIn::administrator)
    return Error(ErrorCode::already_exists, fmt::format("the username `{}` is reserved for --admin-password. "
                                                        "Hint: choose another name",
                                                        name));
  return {};
}

/// Users from a provider have the hash of what it calls them for an id; others have shorter ones.
bool is_external(const tenancy::User& user) { return user.id.size() == hash_digits; }

/// Readable, and unique: the provider's own word for the user is in it.
std::string name_of(const identity::ExternalUser& external, std::string_view method, std::string_view id) {
  std::string name = fmt::format("{} ({}:{})", external.name.empty() ? external.email : external.name, method, external.subject);
  return name.size() <= tenancy::name_bytes_max ? name : fmt::format("({}:{})", method, id);
}

}  // namespace

identity::RandomBytes random_bytes_by(const tenancy::Chance& chance) {
  return [chance](std::size_t count) {
    std::vector<std::uint8_t> bytes(count);
    chance(bytes);
    return std::string(bytes.begin(), bytes.end());
  };
}

SignIn::SignIn(tenancy::Directory& directory, Clock& clock, const tenancy::Chance& chance, identity::TokenSigner signer, identity::Sessions sessions, Settings settings)
    : directory_(directory), clock_(clock), chance_(chance), random_(random_bytes_by(chance)), signer_(std::move(signer)), settings_(std::move(settings)), sessions_(std::move(sessions)) {}

Result<std::unique_ptr<SignIn>> SignIn::open(tenancy::Directory& directory, Clock& clock, const tenancy::Chance& chance, identity::Sessions sessions, Settings settings) {
  VARPULIS_TRY(identity::TokenSigner signer, identity::TokenSigner::with(settings.secret.reveal()));
  return std::unique_ptr<SignIn>(new SignIn(directory, clock, chance, std::move(signer), std::move(sessions), std::move(settings)));
}

std::chrono::sys_seconds SignIn::date() const { return std::chrono::sys_seconds(std::chrono::seconds(clock_.date() / ns_per_s)); }

bool SignIn::is_open(const tenancy::User& user) const {
  const std::shared_ptr<const tenancy::Tenant> tenant = directory_.tenant(tenant_of(user));
  return !user.is_disabled && tenant && tenant->is_open(clock_.date());
}

std::string SignIn::display_name(const tenancy::User& user) { return is_external(user) ? user.name.substr(0, user.name.rfind(" (")) : user.name; }

Result<SignIn::SignedIn> SignIn::with_password(std::string_view name, std::string_view password) {
  const UserPtr user = directory_.user_named(name);
  VARPULIS_TRY(const bool is_right, identity::is_password(password, user ? std::string_view(user->password_hash) : std::string_view()));
  return is_right ? begin(user, "local") : wrong_password();
}

Result<SignIn::SignedIn> SignIn::as(const identity::ExternalUser& external, std::string_view method) {
  // Names and addresses change hands, and subjects do not.
  const std::string id = tenancy::hash_of(fmt::format("{}\n{}", external.provider, external.subject));
  const std::string name = name_of(external, method, id);
  const tenancy::User::Role role = tenancy::role_named(external.role).value_or(tenancy::User::Role::viewer);
  UserPtr user = directory_.user(id);
  if (!user) {
    VARPULIS_CHECK(directory_.apply_and_wait(tenancy::AddUser{{.id = id,
                                                               .tenant = {},
                                                               .name = name,
                                                               .email = external.email,
                                                               .password_hash = {},
                                                               .role = role,
                                                               .created_at = clock_.date()}}));
  } else if (user->name != name || user->email != external.email || user->role != role) {
    VARPULIS_CHECK(directory_.apply_and_wait(tenancy::ChangeUser{
        .id = id, .name = name, .email = external.email, .password_hash = {}, .role = role, .is_disabled = {}}));
  }
  user = directory_.user(id);
  if (!user || !is_open(*user))
    return Error(ErrorCode::permission_denied, "your account is disabled. Hint: contact an administrator");
  return begin(user, method);
}

Result<SignIn::SignedIn> SignIn::with_new_account(const std::string& name, std::string_view password, std::string email, std::string organisation) {
  VARPULIS_CHECK(check_name(name));
  if (directory_.user_named(name))
    return Error(ErrorCode::already_exists, fmt::format("user '{}' already exists. Hint: choose another name", name));
  constexpr std::string_view tier = "free";
  const tenancy::Made tenant = tenancy::make_tenant(organisation.empty() ? name : std::move(organisation), std::string(tier), settings_.quota_of(tier), clock_.date(), chance_);
  VARPULIS_CHECK(directory_.apply_and_wait(tenant.command));
  Result<UserPtr> user = insert({.id = {}, .tenant = tenant.id, .name = name, .email = std::move(email), .password_hash = {}, .role = tenancy::User::Role::admin}, password);
  if (!user) {
    VARPULIS_CHECK(directory_.apply_and_wait(tenancy::RemoveTenant{tenant.id}));
    return std::move(user).error();
  }
  return begin(*user, "local");
}

Result<SignIn::SignedIn> SignIn::begin(const UserPtr& user, std::string_view method) {
  identity::Session session;
  {
    const MutexLock lock(mutex_);
    // Changing a password or closing an account ends the sessions after that. So none begins by what was true before.
    const UserPtr now = directory_.user(user->id);
    if (!now || !is_open(*now) || now->password_hash != user->password_hash) return wrong_password();
    VARPULIS_TRY(identity::Sessions::Begun begun, sessions_.begin(user->id, method, date(), random_));
    session = std::move(begun.session);
    ++changes_;
  }
  VARPULIS_CHECK(keep());
  return signed_in(user, session);
}

SignIn::SignedIn SignIn::signed_in(const UserPtr& user, const identity::Session& session) const {
  const identity::TokenClaims claims{.subject = user->name,
                                     .name = display_name(*user),
                                     .email = user->email,
                                     .user_id = user->id,
                                     .org_id = tenant_of(*user),
                                     .role = std::string(tenancy::name(user->role)),
                                     .session_id = session.id,
                                     .auth_method = session.auth_method,
                                     .issued = date(),
                                     .expires = session.begun + settings_.limits.absolute};
  return {.user = user, .session_id = session.id, .token = Secret(signer_.sign(claims))};
}

Result<SignIn::Known> SignIn::use(std::string_view token) {
  VARPULIS_TRY(const identity::TokenClaims claims, signer_.check(token, date()));
  Known known;
  {
    const MutexLock lock(mutex_);
    VARPULIS_TRY(known.session, sessions_.use(claims.session_id, date()));
    ++changes_;
  }
  known.user = directory_.user(known.session.user_id);
  if (!known.user || !is_open(*known.user))
    return Error(ErrorCode::permission_denied, "your account is disabled. Hint: contact an administrator");
  return known;
}

bool SignIn::is_signed_in(const tenancy::Caller& caller) {
  const UserPtr user = directory_.user(caller.user_id);
  if (!user || !is_open(*user)) return false;
  const MutexLock lock(mutex_);
  return std::ranges::any_of(sessions_.of_user(caller.user_id, date()), [&](const identity::Session& session) { return session.id == caller.session_id; });
}

Result<SignIn::SignedIn> SignIn::renew(const std::string& session_id) {
  identity::Session session;
  {
    const MutexLock lock(mutex_);
    VARPULIS_TRY(session, sessions_.use(session_id, date()));
  }
  const UserPtr user = directory_.user(session.user_id);
  if (!user) return Error(ErrorCode::permission_denied, "your account is disabled. Hint: contact an administrator");
  return signed_in(user, session);
}

Result<void> SignIn::sign_out(const std::string& session_id) {
  {
    const MutexLock lock(mutex_);
    if (sessions_.end(session_id)) ++changes_;
  }
  return keep();
}

Result<void> SignIn::end_all(const std::string& user_id, std::string_view kept_session) {
  {
    const MutexLock lock(mutex_);
    if (sessions_.end_all(user_id, kept_session) > 0) ++changes_;
  }
  return keep();
}

Result<UserPtr> SignIn::add(tenancy::User user, std::string_view password) {
  VARPULIS_CHECK(check_name(user.name));
  return insert(std::move(user), password);
}

Result<UserPtr> SignIn::insert(tenancy::User user, std::string_view password) {
  VARPULIS_TRY(user.password_hash, stored(password));
  const tenancy::Made made = tenancy::make_user(std::move(user), clock_.date(), chance_);
  VARPULIS_CHECK(directory_.apply_and_wait(made.command));
  return UserPtr(std::make_shared<const tenancy::User>(std::get<tenancy::AddUser>(made.command).user));
}

Result<void> SignIn::change(const tenancy::User& user, const Change& change, std::string_view kept_session) {
  tenancy::ChangeUser command{.id = user.id, .name = {}, .email = {}, .password_hash = {}, .role = change.role, .is_disabled = change.is_disabled};
  if (change.password) {
    if (is_external(user))
      return Error(ErrorCode::invalid_argument,
                   "this user logs in through an identity provider and has no local password. "
                   "Hint: change the password at the provider");
    VARPULIS_TRY(command.password_hash, stored(change.password->reveal()));
  }
  VARPULIS_CHECK(directory_.apply_and_wait(command));
  if (change.password || change.is_disabled.value_or(false)) return end_all(user.id, kept_session);
  return {};
}

Result<void> SignIn::change_password(const tenancy::User& user, std::string_view current, const std::string& next, std::string_view kept_session) {
  VARPULIS_TRY(const bool is_right, identity::is_password(current, user.password_hash));
  if (!is_right)
    return Error(ErrorCode::permission_denied,
                 "the current password is incorrect. Hint: enter it again, or ask an administrator to reset it");
  return change(user, {.role = {}, .is_disabled = {}, .password = Secret(next)}, kept_session);
}

Result<void> SignIn::keep_administrator(std::string_view password) {
  using Role = tenancy::User::Role;
  const UserPtr user = directory_.user_named(administrator);
  if (!user) {
    Result<UserPtr> added = insert({.id = {}, .tenant = {}, .name = std::string(administrator), .email = {}, .password_hash = {}, .role = Role::admin}, password);
    return added ? Result<void>() : std::move(added).error();
  }
  if (!user->tenant.empty())
    return Error(
        ErrorCode::already_exists,
        fmt::format("tenant {0} has a user named `{1}`, which is reserved for --admin-password. Hint: start the "
                    "server without that option, and remove the user with DELETE /api/v1/orgs/{0}/members/{2}",
                    user->tenant, administrator, user->id));
  VARPULIS_TRY(const bool is_same, identity::is_password(password, user->password_hash));
  return change(
      *user,
      {.role = Role::admin, .is_disabled = false, .password = is_same ? std::optional<Secret>() : Secret(password)});
}

Result<void> SignIn::keep() {
  if (!settings_.keep) return {};
  const auto changes = [this] {
    const MutexLock lock(mutex_);
    return changes_;
  };
  const std::uint64_t wanted = changes();
  const MutexLock keeping(keeping_);
  if (kept_ >= wanted) return {};  // by another thread, meanwhile
  std::string text;
  std::uint64_t now = 0;
  {
    const MutexLock lock(mutex_);
    text = sessions_.text(date());
    now = changes_;
  }
  const Result<void> kept = settings_.keep(text);
  if (kept) {
    kept_ = now;
    return {};
  }
  const MutexLock lock(mutex_);
  trouble_ = fmt::format("cannot save sessions, so users may have to log in again after a restart: {}",
                         kept.error().message());
  return settings_.is_shared ? Error(ErrorCode::unavailable, trouble_) : Result<void>();
}

std::string SignIn::look_after(bool at_once) {
  if (const std::int64_t now = clock_.now(); at_once || now - looked_at_ >= keep_interval) {
    looked_at_ = now;
    static_cast<void>(keep());
  }
  const MutexLock lock(mutex_);
  return std::exchange(trouble_, {});
}

}  // namespace varpulis::server
