#include "apps/varpulis/server/server_sign_in.h"

#include "base/split.h"
#include "identity/github.h"
#include "identity/oidc.h"
#include "node/history/history.h"
#include "os/file_system.h"
#include "os/text_file.h"
#include "server/sign_in_providers.h"

namespace varpulis::app {
namespace {

constexpr std::size_t secret_digits = 64;

/// Writes a new file that only its owner can read.
Result<void> write_private_file(const std::string& path, std::string_view text) {
  os::remove_file(path);
  auto [file, error] = os::create_private_file(path);
  if (!error) error = file.write(text);
  if (!error) error = file.sync();
  return error ? os::file_error("write", path, error) : Result<void>();
}

/// Null: this is not one of several coordinators.
node::SignInShelf* shelf_of(const server::Services& services) {
  return services.history == nullptr ? nullptr : &services.history->sign_in();
}

/// What signs tokens: one that the state folder keeps, else a new one.
Result<std::string> own_token_secret(const Invocation& invocation, const tenancy::Chance& chance) {
  const std::string path = invocation.has("state-dir") ? invocation.text("state-dir") + "/token-secret" : std::string();
  if (!path.empty()) {
    Result<std::string> kept = os::read_file(path);
    if (kept && kept->size() == secret_digits) return kept;
    if (!kept && kept.error().code() != ErrorCode::not_found) return kept;
  }
  std::array<std::uint8_t, secret_digits / 2> bytes{};
  chance(bytes);
  std::string secret = fmt::format("{:02x}", fmt::join(bytes, ""));
  if (!path.empty()) VARPULIS_CHECK(write_private_file(path, secret));
  return secret;
}

/// That of the options, else that of the first leader, else the own one.
Result<std::string> token_secret(const Invocation& invocation, const tenancy::Chance& chance,
                                 node::SignInShelf* shelf) {
  if (invocation.has("jwt-secret")) return invocation.text("jwt-secret");
  if (shelf == nullptr) return own_token_secret(invocation, chance);
  if (Result<std::string> kept = shelf->secret(); kept || kept.error().code() != ErrorCode::not_found) return kept;
  VARPULIS_TRY(std::string secret, own_token_secret(invocation, chance));
  VARPULIS_CHECK(shelf->keep_secret(secret));
  return secret;
}

/// The sessions open when the server ended.
identity::Sessions kept_sessions(const Result<std::string>& text, const identity::SessionLimits& limits, Clock& clock,
                                 Session& session) {
  if (!text && text.error().code() == ErrorCode::not_found) return identity::Sessions(limits);
  Result<identity::Sessions> sessions = text ? identity::Sessions::read(*text, std::chrono::sys_seconds(std::chrono::seconds(clock.date() / ns_per_s)), limits) : Result<identity::Sessions>(text.error());
  if (sessions) return std::move(sessions).value();
  session.error.write(fmt::format("note: cannot restore the saved sessions, so all users must log in again: {}\n",
                                  sessions.error().message()));
  return identity::Sessions(limits);
}

std::chrono::seconds seconds_of(const Invocation& invocation, std::string_view option) {
  return std::max(std::chrono::seconds(1), std::chrono::duration_cast<std::chrono::seconds>(std::chrono::nanoseconds(invocation.duration_ns(option))));
}

/// `operators=operator,*=viewer`
Result<identity::RoleRules> roles_of(const Invocation& invocation, std::string_view option) {
  identity::RoleRules roles;
  const std::string text = invocation.text(option);
  for (const std::string_view rule : split_at(text, ',')) {
    const std::size_t equals = std::min(rule.rfind('='), rule.size());
    const std::string group(rule.substr(0, equals)), role(rule.substr(std::min(equals + 1, rule.size())));
    if (group.empty() || !tenancy::role_named(role)) {
      return Error(ErrorCode::invalid_argument,
                   fmt::format("--{}: invalid role mapping `{}`. Hint: use NAME=ROLE, such as operators=operator; "
                               "the roles are viewer, operator and admin",
                               option, rule));
    }
    if (group == "*") roles.otherwise = role;
    else roles.rules.push_back({.group = group, .role = role});
  }
  if (roles.rules.empty() && roles.otherwise.empty())
    return Error(ErrorCode::invalid_argument,
                 fmt::format("--{} is missing or empty, so no user "
                             "could log in. Hint: set a role mapping, such as operators=operator,*=viewer",
                             option));
  return roles;
}

void hide(const Invocation& invocation, Session& session) {
  if (session.secrets == nullptr) return;
  for (const std::string_view option : {"admin-password", "jwt-secret", "oidc-client-secret", "github-client-secret"}) {
    if (invocation.has(option)) session.secrets->add(Secret(invocation.text(option)).reveal());
  }
}

/// The address without a slash at its end.
Result<std::string> public_url_of(const Invocation& invocation) {
  std::string url = invocation.text("public-url");
  while (url.ends_with('/')) url.pop_back();
  const std::size_t scheme = url.find("://");
  if ((url.starts_with("http://") || url.starts_with("https://")) && url.size() > scheme + 3 && url.find('/', scheme + 3) == std::string::npos) return url;
  return Error(ErrorCode::invalid_argument,
               fmt::format("--public-url: invalid URL `{}`. Hint: use an http or https URL without a path, such as "
                           "https://cep.example.org",
                           url));
}

}  // namespace

std::vector<Option> sign_in_options() {
  return {
      {.name = "admin-password",
       .kind = ValueKind::text,
       .value_name = "TEXT",
       .environment = "VARPULIS_ADMIN_PASSWORD",
       .summary = "Password of the user `admin`, who is created with full privileges"},
      {.name = "allow-registration",
       .environment = "VARPULIS_ALLOW_REGISTRATION",
       .summary = "Allow any client to register a user account, with "
                  "a tenant in the `free` tier"},
      {.name = "session-idle-timeout",
       .kind = ValueKind::duration,
       .value_name = "TIME",
       .default_value = "30m",
       .summary = "Period of inactivity after which a user must log in again"},
      {.name = "session-absolute-timeout",
       .kind = ValueKind::duration,
       .value_name = "TIME",
       .default_value = "24h",
       .summary = "Maximum session lifetime, regardless of activity"},
      {.name = "max-sessions",
       .kind = ValueKind::integer,
       .value_name = "N",
       .default_value = "5",
       .summary = "Maximum number of concurrent "
                  "sessions per user. A further login ends the oldest session",
       .minimum = 1,
       .maximum = 1000},
      {.name = "jwt-secret",
       .kind = ValueKind::text,
       .value_name = "TEXT",
       .environment = "JWT_SECRET",
       .summary = "Secret for signing session "
                  "tokens, at least 32 characters. Default: a generated secret, stored in --state-dir"},
      {.name = "public-url",
       .kind = ValueKind::text,
       .value_name = "URL",
       .environment = "SERVER_URL",
       .summary = "URL at which browsers reach "
                  "the server, such as https://cep.example.org. Required behind a proxy and for single sign-on"},
      {.name = "oidc-issuer",
       .kind = ValueKind::text,
       .value_name = "URL",
       .environment = "OIDC_ISSUER_URL",
       .summary = "Issuer URL of an OpenID "
                  "Connect provider; enables single sign-on at /auth/oidc"},
      {.name = "oidc-client-id",
       .kind = ValueKind::text,
       .value_name = "TEXT",
       .environment = "OIDC_CLIENT_ID",
       .summary = "OpenID Connect client ID of this server"},
      {.name = "oidc-client-secret",
       .kind = ValueKind::text,
       .value_name = "TEXT",
       .environment = "OIDC_CLIENT_SECRET",
       .summary = "OpenID Connect client secret, if the provider requires one"},
      {.name = "oidc-scope",
       .kind = ValueKind::text,
       .value_name = "LIST",
       .default_value = "openid profile email",
       .environment = "OIDC_SCOPE",
       .summary = "OpenID Connect scopes to "
                  "request. Some providers return groups only with an additional scope"},
      {.name = "oidc-roles",
       .kind = ValueKind::text,
       .value_name = "LIST",
       .environment = "OIDC_ROLES",
       .summary = "Mapping from groups to roles, "
                  "such as ops=operator,*=viewer. The first match applies; * matches all other users"},
      {.name = "github-client-id",
       .kind = ValueKind::text,
       .value_name = "TEXT",
       .environment = "GITHUB_CLIENT_ID",
       .summary = "GitHub OAuth client ID; enables login with GitHub at /auth/github"},
      {.name = "github-client-secret",
       .kind = ValueKind::text,
       .value_name = "TEXT",
       .environment = "GITHUB_CLIENT_SECRET",
       .summary = "GitHub OAuth client secret"},
      {.name = "github-url",
       .kind = ValueKind::text,
       .value_name = "URL",
       .summary = "URL of a GitHub Enterprise Server"},
      {.name = "github-roles",
       .kind = ValueKind::text,
       .value_name = "LIST",
       .environment = "GITHUB_ROLES",
       .summary = "Mapping from GitHub user "
                  "names or numeric user IDs to roles, such as octocat=admin,id:583231=operator"},
  };
}

bool lets_people_sign_in(const Invocation& invocation) { return invocation.has("admin-password") || invocation.has("oidc-issuer") || invocation.has("github-client-id"); }

Result<std::unique_ptr<server::SignIn>> open_sign_in(const Invocation& invocation, Session& session, const server::Services& services, const tenancy::Chance& chance) {
  hide(invocation, session);
  server::SignIn::Settings settings;
  node::SignInShelf* const shelf = shelf_of(services);
  VARPULIS_TRY(std::string secret, token_secret(invocation, chance, shelf));
  settings.secret = Secret(std::move(secret));
  settings.limits = {.idle = seconds_of(invocation, "session-idle-timeout"),
                     .absolute = seconds_of(invocation, "session-absolute-timeout"),
                     .per_user_max = static_cast<std::size_t>(invocation.integer("max-sessions"))};
  settings.own_tenant = services.own_tenant;
  settings.quota_of = [&tiers = services.quotas.tiers](std::string_view tier) { return tiers.quota_of(tier); };
  settings.allows_registration = invocation.has("allow-registration");
  identity::Sessions sessions(settings.limits);
  if (shelf != nullptr) {
    const Result<std::string> text = shelf->sessions();
    if (!text && text.error().code() == ErrorCode::unavailable) return text.error();
    sessions = kept_sessions(text, settings.limits, services.clock, session);
    settings.keep = [shelf](const std::string& kept) { return shelf->keep_sessions(kept); };
    settings.is_shared = true;
  } else if (invocation.has("state-dir")) {
    const std::string path = invocation.text("state-dir") + "/sessions";
    sessions = kept_sessions(os::read_file(path), settings.limits, services.clock, session);
    settings.keep = [path](const std::string& text) { return os::write_file(path, text); };
  }
  VARPULIS_TRY(std::unique_ptr<server::SignIn> sign_in, server::SignIn::open(services.directory, services.clock, chance, std::move(sessions), std::move(settings)));
  if (invocation.has("admin-password")) {
    if (Result<void> kept = sign_in->keep_administrator(Secret(invocation.text("admin-password")).reveal()); !kept)
      return std::move(kept).error().during("applying --admin-password");
  }
  return sign_in;
}

Result<std::unique_ptr<server::SignInProviders>> open_providers(const Invocation& invocation, server::Services& services, const std::string& address,
                                                                const tenancy::Chance& chance, net::Loop& loop) {
  services.public_url = address;
  if (invocation.has("public-url")) { VARPULIS_TRY(services.public_url, public_url_of(invocation)); }
  auto providers = std::make_unique<server::SignInProviders>(loop);
  const bool has_oidc = invocation.has("oidc-issuer"), has_github = invocation.has("github-client-id");
  if (!has_oidc && !has_github) return providers;
  if (services.public_url.empty())
    return Error(ErrorCode::invalid_argument,
                 "single sign-on requires --public-url for the redirect after login. "
                 "Hint: set it to the URL at which browsers reach this server");
  const identity::Surroundings surroundings{.date = [&clock = services.clock] { return std::chrono::sys_seconds(std::chrono::seconds(clock.date() / ns_per_s)); }, .random = server::random_bytes_by(chance)};
  if (has_oidc) {
    identity::OidcSettings settings{.issuer = invocation.text("oidc-issuer"),
                                    .client = {.client_id = invocation.text("oidc-client-id"),
                                               .client_secret = Secret(invocation.text("oidc-client-secret")),
                                               .callback = services.public_url + "/auth/oidc/callback"},
                                    .scope = invocation.text("oidc-scope")};
    VARPULIS_TRY(settings.roles, roles_of(invocation, "oidc-roles"));
    VARPULIS_CHECK(providers->add("oidc", [&](net::Loop& there) -> Result<std::unique_ptr<identity::SignInProvider>> {
      VARPULIS_TRY(std::unique_ptr<identity::SignInProvider> provider, identity::OidcProvider::open(there, settings, surroundings));
      return provider;
    }));
  }
  if (has_github) {
    identity::GithubSettings settings{.client = {.client_id = invocation.text("github-client-id"),
                                                 .client_secret = Secret(invocation.text("github-client-secret")),
                                                 .callback = services.public_url + "/auth/github/callback"}};
    VARPULIS_TRY(settings.roles, roles_of(invocation, "github-roles"));
    if (invocation.has("github-url")) {
      settings.site = invocation.text("github-url");
      settings.api = settings.site + "/api/v3";
    }
    VARPULIS_CHECK(providers->add("github", [&](net::Loop& there) -> Result<std::unique_ptr<identity::SignInProvider>> {
      VARPULIS_TRY(std::unique_ptr<identity::SignInProvider> provider, identity::GithubProvider::open(there, settings, surroundings));
      return provider;
    }));
  }
  return providers;
}

std::string who_can_sign_in(const Invocation& invocation, const tenancy::Directory& directory) {
  if (lets_people_sign_in(invocation) || directory.user_named(server::SignIn::administrator))
    return "log in at /auth/login or through an identity provider";
  return "login is disabled; set --admin-password to create the user `admin`";
}

}  // namespace varpulis::app
