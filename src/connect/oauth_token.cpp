#include "connect/oauth_token.h"

#include <algorithm>
#include <array>
#include <charconv>

#include "base/base64.h"
#include "base/split.h"
#include "connect/aws_signature.h"
#include "connect/http_exchange.h"
#include "formats/shared/schema/document.h"
#include "formats/shared/schema/logical_types.h"
#include "net/credentials.h"

namespace varpulis::connect {
namespace {

constexpr std::chrono::seconds oauth_timeout{10};
constexpr std::size_t oauth_response_bytes_max = std::size_t{1} << 20U;
constexpr double oauth_default_lifetime_s = 300, oauth_lifetime_max_s = 86'400;
constexpr std::array<std::string_view, 11> oauth_error_codes = {
    "access_denied",           "invalid_client",      "invalid_grant",         "invalid_request",
    "invalid_resource",        "invalid_scope",       "invalid_target",        "server_error",
    "temporarily_unavailable", "unauthorized_client", "unsupported_grant_type"};

/// librdkafka sends the scope unescaped, so existing settings contain escapes and further fields: `a%20b&audience=c`.
std::string client_credentials_form(std::string_view scope) {
  std::string form = scope.empty() ? "grant_type=client_credentials" : "grant_type=client_credentials&scope=";
  for (const char c : scope) {
    if (c == '%' || c == '+' || c == '&' || c == '=') form += c;
    else form += aws_escaped({&c, 1});
  }
  return form;
}

Error oauth_failure(const HttpExchange::Answer& answer, const data::Value& body) {
  const std::string_view code = schema::text_at(body, "error");
  std::string status = fmt::format("status {}", answer.status);
  if (std::ranges::count(oauth_error_codes, code) > 0) status += fmt::format(", {}", code);
  if (answer.status == 400 || answer.status == 401 || answer.status == 403)
    return {ErrorCode::permission_denied, fmt::format("the token endpoint rejected the request ({})", status)};
  return {ErrorCode::unavailable, fmt::format("the token endpoint {} ({})",
                                              answer.is_temporary() ? "is unavailable" : "issued no token", status)};
}

/// Microsoft Entra ID can write a number as a string. Zero if there is none.
double oauth_seconds(const data::Value& object, std::string_view name) {
  const std::string_view text = schema::text_at(object, name);
  std::int64_t seconds = 0;
  if (!text.empty()) std::from_chars(text.data(), text.data() + text.size(), seconds);
  return schema::double_in(schema::member_of(object, name)).value_or(static_cast<double>(seconds));
}

/// Seconds since 1970. Zero unless the token is a JWT with the claim `exp`.
double jwt_expiry(std::string_view token) {
  const std::vector<std::string_view> parts = split_at(token, '.');
  if (parts.size() < 2) return 0;
  const std::optional<std::string> claims =
      from_base64(parts[1], {.alphabet = Base64Form::Alphabet::url, .is_padded = false});
  return claims ? oauth_seconds(schema::parse_document(*claims), "exp") : 0;
}

Result<BearerToken> oauth_token_in(const data::Value& body, std::chrono::system_clock::time_point requested) {
  const std::string_view token = schema::text_at(body, "access_token");
  if (token.empty() || !std::ranges::all_of(token, [](char c) { return c > ' ' && c <= '~'; }))
    return Error(ErrorCode::unavailable, "the response contains no valid `access_token`");
  double lifetime = oauth_seconds(body, "expires_in");
  if (const double expiry = jwt_expiry(token); expiry > 0) {
    // A cached token can have less time left than `expires_in`. An `exp` in the past suggests that our clock is ahead.
    const double left = expiry - std::chrono::duration<double>(requested.time_since_epoch()).count();
    if (left <= 0 && lifetime <= 0)
      return Error(ErrorCode::unavailable, "the token has already expired. Hint: synchronize the clock of this host");
    if (left > 0) lifetime = lifetime > 0 ? std::min(lifetime, left) : left;
  }
  const auto valid = std::chrono::duration_cast<std::chrono::milliseconds>(std::chrono::duration<double>(
      lifetime > 0 ? std::min(lifetime, oauth_lifetime_max_s) : oauth_default_lifetime_s));
  return BearerToken{.value = Secret(token), .expires_at = requested + valid, .renew_at = requested + valid * 2 / 3};
}

}  // namespace

Result<BearerToken> OAuthClient::request_token(const std::function<bool()>& is_cancelled) const {
  const std::string form = client_credentials_form(scope);
  const auto requested = std::chrono::system_clock::now();
  HttpExchange exchange(endpoint.server, oauth_timeout);
  VARPULIS_TRY(
      HttpExchange::Answer answer,
      exchange.ask(
          fmt::format("POST {} HTTP/1.1\r\nHost: {}\r\nUser-Agent: varpulis\r\nAccept: application/json\r\n"
                      "Authorization: {}\r\nContent-Type: application/x-www-form-urlencoded\r\n"
                      "Content-Length: {}\r\n\r\n{}",
                      endpoint.target, endpoint.host, net::basic_authorization(id, secret.reveal()), form.size(), form),
          is_cancelled));
  const Secret text(std::move(answer.body));
  const data::Value body = schema::parse_document(text.reveal().substr(0, oauth_response_bytes_max));
  if (!answer.is_fine()) return oauth_failure(answer, body);
  return oauth_token_in(body, requested);
}

}  // namespace varpulis::connect
