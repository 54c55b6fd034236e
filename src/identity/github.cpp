#include "identity/github.h"

namespace varpulis::identity {

GithubProvider::GithubProvider(net::Loop& loop, GithubSettings settings, Surroundings surroundings)
    : settings_(std::move(settings)), surroundings_(std::move(surroundings)), web_(loop, settings_.ca_file) {}

Result<std::unique_ptr<GithubProvider>> GithubProvider::open(net::Loop& loop, GithubSettings settings, Surroundings surroundings) {
  if (settings.client.client_id.empty() || settings.client.client_secret.empty()) {
    return Error(ErrorCode::invalid_argument,
                 "the GitHub client id or client secret is missing. Hint: register an OAuth app on GitHub, then set "
                 "--github-client-id and --github-client-secret");
  }
  for (const std::string& address : {settings.site, settings.api, settings.client.callback}) VARPULIS_CHECK(protected_url(address));
  return std::unique_ptr<GithubProvider>(new GithubProvider(loop, std::move(settings), std::move(surroundings)));
}

void GithubProvider::start(std::function<void(Result<SignInStart>)> done) {
  const PendingSignIn& attempt = pending_.begin(surroundings_.date(), surroundings_.random);
  done(SignInStart{.address = authorization_address(settings_.site + "/login/oauth/authorize", settings_.client, attempt, "read:user"), .cookie = attempt.cookie});
}

void GithubProvider::finish(std::string_view query, std::string_view cookie, std::function<void(Result<ExternalUser>)> done) {
  const Result<Callback> callback = Callback::parse(query);
  if (!callback) return done(callback.error());
  const Result<PendingSignIn> attempt = attempt_of(*callback, cookie, pending_, surroundings_.date());
  if (!attempt) return done(attempt.error());
  web_.send(token_request(settings_.site + "/login/oauth/access_token", settings_.client, *attempt, callback->code,
                          false),
            [this, done = std::move(done)](const Result<WebRequests::Answer>& answer) {
              const Result<UntrustedJson> tokens = object_in(answer, "a token");
              if (!tokens) return done(tokens.error());
              web_.send({.url = settings_.api + "/user",
                         .authorization = Secret("Bearer " + tokens->text_if_any("access_token")),
                         .form = {}},
                        [this, done](const Result<WebRequests::Answer>& user) { done(user_in(user)); });
            });
}

Result<ExternalUser> GithubProvider::user_in(const Result<WebRequests::Answer>& answer) const {
  VARPULIS_TRY(const UntrustedJson document, object_in(answer, "the user profile"));
  const Result<std::int64_t> id = document.whole_number("id");
  const Result<std::string> login = document.text("login");
  if (!id || !login)
    return Error(ErrorCode::unavailable, fmt::format("GitHub returned an invalid user profile: {}. Hint: log in again, "
                                                     "or check that --github-url is the URL of your GitHub server",
                                                     (id ? login.error() : id.error()).message()));
  const std::string name = document.text_if_any("name");
  ExternalUser user{.provider = settings_.site,
                    .subject = std::to_string(*id),
                    .name = name.empty() ? *login : name,
                    .email = document.text_if_any("email"),
                    .has_verified_email = false,  // it does not say so
                    .groups = {*login, fmt::format("id:{}", *id)},
                    .role = {}};
  VARPULIS_TRY(user.role, settings_.roles.role_of(user.groups));
  return user;
}

}  // namespace varpulis::identity
