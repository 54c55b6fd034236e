#include "identity/oauth.h"

#include <openssl/sha.h>

#include "base/base64.h"
#include "base/hinted_message.h"
#include "base/percent_escapes.h"
#include "net/credentials.h"

namespace varpulis::identity {
namespace {

constexpr std::size_t query_bytes_max = 8 * 1024;
constexpr std::size_t told_bytes_max = 200;

Error refused(std::string why) { return {ErrorCode::permission_denied, std::move(why)}; }

/// What a provider says, for a message of ours.
std::string told(std::string_view text) {
  std::string plain;
  for (const char c : text.substr(0, told_bytes_max)) plain += c >= 0x20 && c < 0x7f ? c : '?';
  return plain;
}

std::string without_form_escapes(std::string_view text) {
  std::string spaced(text);
  std::replace(spaced.begin(), spaced.end(), '+', ' ');
  return net::without_escapes(spaced);
}

std::string with_description(std::string_view error, std::string_view description) {
  return description.empty() ? told(error) : fmt::format("{} ({})", told(error), told(description));
}

}  // namespace

std::string form_text(FormFields fields) {
  std::string text;
  for (const auto& [name, value] : fields) {
    if (!text.empty()) text += '&';
    text += fmt::format("{}={}", name, percent_escaped(value));
  }
  return text;
}

std::string code_challenge(std::string_view verifier) {
  std::string digest(SHA256_DIGEST_LENGTH, '\0');
  ::SHA256(reinterpret_cast<const unsigned char*>(verifier.data()), verifier.size(), reinterpret_cast<unsigned char*>(digest.data()));
  return to_base64(digest, base64_url);
}

std::string authorization_address(std::string_view endpoint, const ClientSettings& client, const PendingSignIn& attempt, std::string_view scope, FormFields more) {
  const std::string fields = form_text({{"response_type", "code"},
                                        {"client_id", client.client_id},
                                        {"redirect_uri", client.callback},
                                        {"scope", scope},
                                        {"state", attempt.state},
                                        {"code_challenge", code_challenge(attempt.verifier.reveal())},
                                        {"code_challenge_method", "S256"}});
  const char before = endpoint.find('?') == std::string_view::npos ? '?' : '&';
  return fmt::format("{}{}{}{}{}", endpoint, before, fields, more.size() == 0 ? "" : "&", form_text(more));
}

Result<Callback> Callback::parse(std::string_view query) {
  if (query.size() > query_bytes_max)
    return refused("the query string of the login callback is too long. Hint: log in again");
  std::map<std::string, std::string> fields;
  while (!query.empty()) {
    const std::string_view field = query.substr(0, query.find('&'));
    query.remove_prefix(std::min(field.size() + 1, query.size()));
    const std::size_t equals = std::min(field.find('='), field.size());
    std::string name = without_form_escapes(field.substr(0, equals));
    if (name.empty()) continue;
    const bool is_new = fields.emplace(std::move(name), without_form_escapes(field.substr(std::min(equals + 1, field.size())))).second;
    if (!is_new) return refused("the login callback has a duplicate parameter. Hint: log in again");
  }
  Callback callback{.code = fields["code"], .state = fields["state"], .issuer = fields["iss"], .refusal = with_description(fields["error"], fields["error_description"])};
  if (callback.state.empty())
    return refused("the login callback has no `state` parameter. Hint: start from this server's login page");
  if (callback.code.empty() && callback.refusal.empty())
    return refused("the login callback has no `code` parameter. Hint: log in again");
  return callback;
}

Result<PendingSignIn> attempt_of(const Callback& callback, std::string_view cookie, PendingSignIns& pending, std::chrono::sys_seconds now) {
  VARPULIS_TRY(PendingSignIn attempt, pending.take(callback.state, cookie, now));
  if (!callback.refusal.empty())
    return refused(
        fmt::format("the identity provider denied the login: {}. Hint: log in again, or ask its administrator for "
                    "access to this application",
                    callback.refusal));
  return attempt;
}

WebRequest token_request(std::string_view endpoint, const ClientSettings& client, const PendingSignIn& attempt, std::string_view code, bool in_header) {
  WebRequest request{.url = std::string(endpoint),
                     .authorization = {},
                     .form = form_text({{"grant_type", "authorization_code"},
                                        {"code", code},
                                        {"redirect_uri", client.callback},
                                        {"code_verifier", attempt.verifier.reveal()}})};
  if (in_header && !client.client_secret.empty()) {
    request.authorization = Secret(
        net::basic_authorization(percent_escaped(client.client_id), percent_escaped(client.client_secret.reveal())));
    return request;
  }
  *request.form += "&" + form_text({{"client_id", client.client_id}});
  if (!client.client_secret.empty())
    *request.form += "&" + form_text({{"client_secret", client.client_secret.reveal()}});
  return request;
}

Result<UntrustedJson> object_in(const Result<WebRequests::Answer>& answer, std::string_view asked) {
  constexpr int ok = 200;
  const auto failed = [&](std::string_view why) {
    return Error(ErrorCode::unavailable,
                 with_default_hint(fmt::format("cannot fetch {} from the identity provider: {}", asked, why),
                                   "log in again; if the error persists, check that the provider is reachable, and "
                                   "this server's provider URL, client id and client secret"));
  };
  if (!answer) return failed(answer.error().message());
  Result<UntrustedJson> object = UntrustedJson::parse(answer->body);
  if (object && object->has("error")) return failed(with_description(object->text_if_any("error"), object->text_if_any("error_description")));
  if (answer->status != ok) return failed(fmt::format("HTTP status {}", answer->status));
  if (!object) return failed(fmt::format("invalid response: {}", object.error().message()));
  return object;
}

}  // namespace varpulis::identity
