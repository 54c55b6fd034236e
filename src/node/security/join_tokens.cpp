#include "node/security/join_tokens.h"

#include "base/base64.h"
#include "codec/json_answer.h"
#include "data/members.h"
#include "net/http_client.h"
#include "net/pins.h"
#include "node/random.h"
#include "node/security/trust.h"
#include "tenancy/make_command.h"

namespace varpulis::node {
namespace {

constexpr std::string_view legacy_token_prefix = "varpulis1.";
constexpr std::string_view join_token_prefix = "varpulis2.";

std::string legacy_token_json(const Invitation& of) {
  JsonList engines(JsonStyle::compact);
  for (const Member& each : of.coordinators)
    engines.add(compact_object().set("host", each.host).set("ports", each.ports));
  JsonObject json = compact_object().set("secret", of.secret.reveal()).set("key", of.key.reveal());
  return json.set("store", of.store).set("members", engines).text();
}

std::string join_token_json(const JoinToken& token) {
  JsonList urls(JsonStyle::compact);
  for (const std::string& url : token.urls) urls.add(url);
  JsonObject json = compact_object().set("cluster", token.cluster).set("password", token.password.reveal());
  return json.set("pins", token.pins).set("urls", urls).text();
}

/// Empty if the text has another prefix or is malformed.
data::Map token_object(std::string_view text, std::string_view prefix) {
  if (!text.starts_with(prefix)) return {};
  Result<data::Map> object = codec::read_answer(from_base64(text.substr(prefix.size()), base64_url).value_or(""));
  return object ? std::move(*object) : data::Map();
}

constexpr std::size_t token_id_digits = 12;
constexpr std::chrono::seconds join_request_timeout{10};

Result<void> check_join_password(SecurityStore& store, const Secret& password, std::int64_t now) {
  VARPULIS_TRY(const std::vector<SecurityStore::Token> tokens, store.tokens());
  const auto found = std::ranges::find(tokens, tenancy::hash_of(password.reveal()), &SecurityStore::Token::hash);
  if (found != tokens.end() && now < found->expires_at) return {};
  return Error(ErrorCode::permission_denied,
               fmt::format("the join token {}. Hint: create one with `varpulis cluster token` on a node of the cluster",
                           found == tokens.end() ? "is unknown, revoked or expired"
                                                 : "expired at " + token_expiry_text(*found)));
}

Result<ClusterCredentials> credentials_in_response(const Result<cluster::HttpPool::Answer>& answer) {
  const Result<data::Map> body = answer ? codec::read_answer(answer->body) : answer.error();
  if (!body) return Error(ErrorCode::unavailable, body.error().message());
  if (answer->status != 200)
    return Error(answer->status == 401 ? ErrorCode::permission_denied : ErrorCode::unavailable,
                 text_member(*body, "error"));
  VARPULIS_TRY(Trust trust, trust_in(object_member(*body, "trust").value_or(data::Map())));
  return ClusterCredentials{.invitation = invitation_in(*body), .trust = std::move(trust)};
}

}  // namespace

Secret token_text(const JoinToken& token) {
  const Secret json(token.legacy ? legacy_token_json(*token.legacy) : join_token_json(token));
  std::string text(token.legacy ? legacy_token_prefix : join_token_prefix);
  append_base64(text, json.reveal(), base64_url);
  return Secret(std::move(text));
}

Result<JoinToken> read_token(const Secret& text) {
  if (Invitation legacy = invitation_in(token_object(text.reveal(), legacy_token_prefix));
      !legacy.secret.empty() && !legacy.key.empty() && !legacy.coordinators.empty()) {
    VARPULIS_TRY(const Trust trust, initial_trust(legacy.secret, TlsMode::accept));
    return JoinToken{.cluster = trust.cluster, .legacy = std::move(legacy)};
  }
  const data::Map object = token_object(text.reveal(), join_token_prefix);
  JoinToken token{.cluster = text_member(object, "cluster"),
                  .password = Secret(text_member(object, "password")),
                  .pins = text_member(object, "pins"),
                  .urls = texts_member(object, "urls")};
  if (!token.password.empty() && net::are_pins(token.pins) && !token.urls.empty() &&
      std::ranges::all_of(token.urls, [](const std::string& url) { return net::HttpUrl::parse(url).ok(); }))
    return token;
  return Error(ErrorCode::invalid_argument,
               "the join token is malformed or truncated. Hint: run `varpulis cluster token` on a node of the cluster");
}

std::string token_expiry_text(const SecurityStore::Token& token) {
  return format_time({token.expires_at / ns_per_s * ns_per_s});
}

Result<CreatedToken> create_token(NodeClient& client, std::int64_t ttl) {
  VARPULIS_TRY(const std::vector<Member> coordinators, client.coordinators());
  SecurityStore store(client.etcd(), client.threads());
  VARPULIS_TRY(const SecurityStore::Target target, store.target());
  if (!target.trust)
    return Error(ErrorCode::unavailable, "the first node is still starting. Hint: retry in a few seconds");
  if (target.trust->mode != TlsMode::require)
    return Error(ErrorCode::unavailable, "the cluster is switching to mutual TLS. Hint: retry when all nodes are up");
  JoinToken token{.cluster = target.trust->cluster, .password = Secret(random_digits(16))};
  VARPULIS_TRY(token.pins, target.trust->pins());
  for (const Member& each : coordinators) token.urls.push_back(each.url);
  const std::int64_t now = client.threads().date();
  VARPULIS_TRY(const std::vector<SecurityStore::Token> earlier, store.tokens());
  for (const SecurityStore::Token& each : earlier) {
    if (each.expires_at <= now) VARPULIS_CHECK(store.remove_token(each.id));
  }
  const SecurityStore::Token record{.id = random_digits(16).substr(0, token_id_digits),
                                    .hash = tenancy::hash_of(token.password.reveal()),
                                    .expires_at = now + std::min(ttl, INT64_MAX - now)};
  VARPULIS_CHECK(store.add_token(record));
  return CreatedToken{.token = std::move(token), .record = record};
}

Result<Secret> redeem_token(SecurityStore store, const std::string& directory, const Secret& password,
                            std::int64_t now) {
  VARPULIS_CHECK(check_join_password(store, password, now));
  VARPULIS_TRY(const SecurityStore::Target target, store.target());
  VARPULIS_TRY(const std::optional<MachineFile> node, read_machine_file(directory));
  if (!node || !target.trust)
    return Error(ErrorCode::unavailable, "the leader's node is still starting. Hint: retry in a few seconds");
  return Secret(with_invitation(compact_object(), node->cluster).set("trust", trust_json(*target.trust)).text());
}

Result<ClusterCredentials> fetch_credentials(Clock& clock, const JoinToken& token, const std::string& node) {
  if (token.legacy)
    return ClusterCredentials{.invitation = *token.legacy,
                              .trust = {.cluster = token.cluster, .secret = token.legacy->secret}};
  net::Loop loop;
  cluster::Threads threads(clock);
  cluster::HttpPool pool(
      loop, {.ca_file = {}, .certificate_file = {}, .key_file = {}, .expects_member = true, .pins = token.pins});
  cluster::HttpPool::Request request{
      .url = {},
      .path = std::string(join_path),
      .body = compact_object().set("token", token.password.reveal()).set("name", node).text(),
      .timeout = join_request_timeout};
  std::vector<std::string> failures;
  for (const std::string& url : token.urls) {
    request.url = url;
    Result<ClusterCredentials> credentials = credentials_in_response(pool.send_and_wait(threads, request));
    if (credentials || credentials.error().code() != ErrorCode::unavailable) return credentials;
    failures.push_back(credentials.error().message());
  }
  return Error(ErrorCode::unavailable, fmt::format("{}", fmt::join(failures, "; ")));
}

}  // namespace varpulis::node
