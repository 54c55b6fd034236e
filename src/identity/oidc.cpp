#include "identity/oidc.h"

#include "base/hinted_message.h"
#include "identity/id_token.h"
#include "identity/oidc_metadata.h"

namespace varpulis::identity {
namespace {

constexpr std::chrono::hours published_kept{1};  // then what the provider publishes is asked for again
constexpr std::chrono::minutes keys_pause{1};    // at least, between two requests for new keys
constexpr std::size_t waiting_max = 1'000;

using Next = std::function<void(const Result<void>&)>;

struct Attempt {
  PendingSignIn pending;
  Callback callback;
  Secret id_token, access_token;
  std::function<void(Result<ExternalUser>)> done;
};
using SharedAttempt = std::shared_ptr<Attempt>;

Result<void> check_settings(const OidcSettings& settings) {
  const auto wrong = [](std::string why) { return Error(ErrorCode::invalid_argument, std::move(why)); };
  VARPULIS_CHECK(protected_url(settings.issuer));
  if (settings.issuer.find_first_of("?#") != std::string::npos)
    return wrong(
        "the OpenID Connect issuer URL contains `?` or `#`. Hint: remove the "
        "query or fragment from --oidc-issuer");
  if (settings.client.client_id.empty())
    return wrong(
        "the OpenID Connect client id is missing. Hint: register Varpulis with the provider, then "
        "set --oidc-client-id");
  VARPULIS_CHECK(protected_url(settings.client.callback));
  if (fmt::format(" {} ", settings.scope).find(" openid ") == std::string::npos)
    return wrong(
        "the OpenID Connect scope does not include "
        "`openid`. Hint: add it to --oidc-scope");
  return {};
}

}  // namespace

/// All requests belong to `web`, so that nothing comes back after the end of it.
struct OidcProvider::Work {
  /// The callbacks that wait for the same document.
  class Waiting {
   public:
    /// Whether the caller has to ask for it.
    [[nodiscard]] bool join(Next next) {
      if (all_.size() >= waiting_max) {
        next(Error(ErrorCode::limit_exceeded, "too many logins are in progress. Hint: retry in a few seconds"));
        return false;
      }
      all_.push_back(std::move(next));
      return all_.size() == 1;
    }
    void tell(const Result<void>& result) {
      for (const Next& next : std::exchange(all_, {})) next(result);
    }

   private:
    std::vector<Next> all_;
  };

  Work(net::Loop& loop, OidcSettings given, Surroundings world) : settings(std::move(given)), surroundings(std::move(world)), web(loop, settings.ca_file) {}

  [[nodiscard]] std::chrono::sys_seconds now() const { return surroundings.date(); }
  [[nodiscard]] bool is_newer(const std::optional<std::chrono::sys_seconds>& date, std::chrono::seconds age) const { return date && now() >= *date && now() - *date < age; }

  void with_metadata(Next next) {
    if (is_newer(metadata_read, published_kept)) return next({});
    if (!for_metadata.join(std::move(next))) return;
    web.send({.url = OidcMetadata::address(settings.issuer), .authorization = {}, .form = {}},
             [this](const Result<WebRequests::Answer>& answer) { for_metadata.tell(read_metadata(answer)); });
  }
  Result<void> read_metadata(const Result<WebRequests::Answer>& answer) {
    VARPULIS_TRY(const UntrustedJson document, object_in(answer, "the discovery document"));
    Result<OidcMetadata> read = OidcMetadata::read(document, settings.issuer);
    if (!read)
      return Error(ErrorCode::unavailable,
                   with_default_hint(
                       fmt::format("the identity provider's discovery document is invalid: {}", read.error().message()),
                       "check that --oidc-issuer is the URL of an OpenID Connect provider"));
    metadata = std::move(read).value();
    metadata_read = now();
    return {};
  }

  void with_new_keys(Next next) {
    if (!for_keys.join(std::move(next))) return;
    keys_asked = now();
    web.send({.url = metadata.keys, .authorization = {}, .form = {}}, [this](const Result<WebRequests::Answer>& answer) { for_keys.tell(read_keys(answer)); });
  }
  Result<void> read_keys(const Result<WebRequests::Answer>& answer) {
    VARPULIS_CHECK(object_in(answer, "the signing keys"));
    Result<KeySet> read = KeySet::parse(answer->body);
    if (!read)
      return Error(ErrorCode::unavailable,
                   fmt::format("the identity provider's key set (JWKS) is invalid: {}",
                               with_default_hint(
                                   read.error().message(),
                                   "check that the provider's `jwks_uri` returns a JSON object with a `keys` array")));
    keys = std::move(read).value();
    keys_read = now();
    return {};
  }

  /// `next` is for a good end; a bad one ends the attempt.
  static Next on_success(const SharedAttempt& attempt, std::function<void()> next) {
    return [attempt, next = std::move(next)](const Result<void>& result) {
      if (result) next();
      else attempt->done(result.error());
    };
  }

  [[nodiscard]] Result<SignInStart> begin() {
    const PendingSignIn& attempt = pending.begin(now(), surroundings.random);
    return SignInStart{.address = authorization_address(metadata.authorization, settings.client, attempt, settings.scope, {{"nonce", attempt.nonce}}), .cookie = attempt.cookie};
  }

  void ask_for_token(const SharedAttempt& attempt) {
    const std::string& issuer = attempt->callback.issuer;
    if (issuer.empty() ? metadata.names_itself_in_answers : issuer != settings.issuer) {
      return attempt->done(Error(ErrorCode::permission_denied,
                                 "the login callback's `iss` is missing or does not match the configured identity "
                                 "provider. Hint: log in again"));
    }
    web.send(token_request(metadata.token, settings.client, attempt->pending, attempt->callback.code,
                           metadata.takes_secret_in_header),
             [this, attempt](const Result<WebRequests::Answer>& answer) {
               const Result<UntrustedJson> tokens = object_in(answer, "a token");
               if (!tokens) return attempt->done(tokens.error());
               attempt->id_token = Secret(tokens->text_if_any("id_token"));
               attempt->access_token = Secret(tokens->text_if_any("access_token"));
               if (is_newer(keys_read, published_kept)) return check_token(attempt);
               with_new_keys(on_success(attempt, [this, attempt] { check_token(attempt); }));
             });
  }
  void check_token(const SharedAttempt& attempt) {
    const Result<UntrustedJson> claims = checked_id_token(attempt->id_token.reveal(), keys,
                                                          {.issuer = settings.issuer,
                                                           .client_id = settings.client.client_id,
                                                           .nonce = attempt->pending.nonce,
                                                           .now = now()});
    if (claims) return ask_for_user(attempt, *claims);
    const bool may_have_new_keys = claims.error().code() == ErrorCode::not_found && !is_newer(keys_asked, keys_pause);
    if (!may_have_new_keys) return attempt->done(claims.error());
    with_new_keys(on_success(attempt, [this, attempt] { check_token(attempt); }));
  }
  /// Many providers have only the subject in the token, and tell the rest to a client that brings the other token.
  void ask_for_user(const SharedAttempt& attempt, const UntrustedJson& claims) {
    const bool is_complete = claims.has("name") && claims.has("email") && claims.has(settings.groups_claim);
    if (is_complete || metadata.user_info.empty() || attempt->access_token.empty()) return attempt->done(user_of(claims, {}));
    web.send({.url = metadata.user_info,
              .authorization = Secret(fmt::format("Bearer {}", attempt->access_token.reveal())),
              .form = {}},
             [this, attempt, claims](const Result<WebRequests::Answer>& answer) {
               const Result<UntrustedJson> more = object_in(answer, "the user profile");
               if (!more) return attempt->done(more.error());
               if (more->text_if_any("sub") != claims.text_if_any("sub"))
                 return attempt->done(
                     Error(ErrorCode::permission_denied,
                           "the ID token and the user profile identify different users (`sub`). Hint: "
                           "log in again, or configure the identity provider to send the same `sub` in both"));
               attempt->done(user_of(claims, *more));
             });
  }
  [[nodiscard]] Result<ExternalUser> user_of(const UntrustedJson& claims, const UntrustedJson& more) const {
    const auto with = [&](std::string_view name) { return claims.has(name) ? claims : more; };
    ExternalUser user{.provider = settings.issuer,
                      .subject = claims.text_if_any("sub"),
                      .name = with("name").text_if_any("name"),
                      .email = with("email").text_if_any("email"),
                      .has_verified_email = with("email").is_true("email_verified"),
                      .groups = {},
                      .role = {}};
    if (const UntrustedJson groups = with(settings.groups_claim); groups.has(settings.groups_claim)) {
      Result<std::vector<std::string>> named = groups.texts(settings.groups_claim);
      if (!named)
        return Error(ErrorCode::permission_denied,
                     fmt::format("invalid groups claim: {}. Hint: configure the identity provider to send "
                                 "an array of strings",
                                 named.error().message()));
      user.groups = std::move(named).value();
    }
    VARPULIS_TRY(user.role, settings.roles.role_of(user.groups));
    return user;
  }

  const OidcSettings settings;
  const Surroundings surroundings;
  PendingSignIns pending;
  OidcMetadata metadata;
  std::optional<std::chrono::sys_seconds> metadata_read;
  Waiting for_metadata;
  KeySet keys;
  std::optional<std::chrono::sys_seconds> keys_read, keys_asked;
  Waiting for_keys;
  WebRequests web;
};

Result<std::unique_ptr<OidcProvider>> OidcProvider::open(net::Loop& loop, OidcSettings settings, Surroundings surroundings) {
  VARPULIS_CHECK(check_settings(settings));
  return std::unique_ptr<OidcProvider>(new OidcProvider(std::make_unique<Work>(loop, std::move(settings), std::move(surroundings))));
}

OidcProvider::OidcProvider(std::unique_ptr<Work> work) : work_(std::move(work)) {}
OidcProvider::~OidcProvider() = default;

void OidcProvider::start(std::function<void(Result<SignInStart>)> done) {
  work_->with_metadata([work = work_.get(), done = std::move(done)](const Result<void>& known) { done(known ? work->begin() : Result<SignInStart>(known.error())); });
}

void OidcProvider::finish(std::string_view query, std::string_view cookie, std::function<void(Result<ExternalUser>)> done) {
  Result<Callback> callback = Callback::parse(query);
  if (!callback) return done(std::move(callback).error());
  Result<PendingSignIn> pending = attempt_of(*callback, cookie, work_->pending, work_->now());
  if (!pending) return done(std::move(pending).error());
  const auto attempt = std::make_shared<Attempt>(Attempt{.pending = std::move(*pending), .callback = std::move(*callback), .id_token = {}, .access_token = {}, .done = std::move(done)});
  work_->with_metadata(Work::on_success(attempt, [work = work_.get(), attempt] { work->ask_for_token(attempt); }));
}

}  // namespace varpulis::identity
