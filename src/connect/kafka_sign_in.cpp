#include "connect/kafka_sign_in.h"

#include <algorithm>
#include <array>

#include "base/hinted_message.h"
#include "connect/aws_msk_token.h"
#include "connect/aws_service.h"
#include "connect/loaded_connector.h"
#include "connect/loaded_lookup.h"
#include "connect/oauth_token.h"
#include "connect/schemas/schema_formats.h"

namespace varpulis::connect {
namespace {

using catalog::ConnectorSettings;

constexpr std::string_view oauth_mechanism = "OAUTHBEARER", iam_mechanism = "AWS_MSK_IAM";
constexpr std::string_view oauth_url = "sasl_oauthbearer_token_endpoint_url", oauth_id = "sasl_oauthbearer_client_id",
                           oauth_secret = "sasl_oauthbearer_client_secret", oauth_scope = "sasl_oauthbearer_scope",
                           oauth_extensions = "sasl_oauthbearer_extensions", oauth_method = "sasl_oauthbearer_method",
                           oauth_ca_file = "sasl_oauthbearer_ca_file";
constexpr std::array oauth_parameters = {oauth_url,        oauth_id,     oauth_secret, oauth_scope,
                                         oauth_extensions, oauth_method, oauth_ca_file};
constexpr std::array<std::string_view, 4> iam_parameters = {"region", "access_key", "secret_key", "session_token"};

Error wrong_sign_in(std::string message) { return {ErrorCode::invalid_argument, std::move(message)}; }

/// For the parameters whose case librdkafka ignores.
std::string lowercase_setting(const ConnectorSettings& settings, std::string_view name) {
  const data::Value* const value = settings.find(name);
  std::string text = value == nullptr ? std::string() : setting_text(*value);
  for (char& c : text) c = c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
  return text;
}

/// Whether the settings select a source of tokens that only librdkafka has, such as a JWT assertion.
bool library_obtains_tokens(const ConnectorSettings& settings) {
  const std::string unsecured = lowercase_setting(settings, "enable_sasl_oauthbearer_unsecure_jwt");
  if (unsecured == "true" || unsecured == "t" || unsecured == "1") return true;
  if (settings.find("plugin_library_paths") != nullptr && text_of(settings, oauth_url).empty()) return true;
  return lowercase_setting(settings, oauth_method) == "oidc" &&
         std::ranges::any_of(settings.parameters, [](const auto& given) {
           const std::string_view name = given.first;
           return (name.starts_with("sasl_oauthbearer_") || name.starts_with("https_ca_")) &&
                  name != "sasl_oauthbearer_config" && std::ranges::count(oauth_parameters, name) == 0;
         });
}

Result<void> check_unset(const ConnectorSettings& settings, std::span<const std::string_view> names,
                         std::string_view mechanism) {
  for (const std::string_view name : names) {
    if (text_of(settings, name).empty()) continue;
    return wrong_sign_in(fmt::format(
        "`{}` has no effect unless `sasl_mechanism` is {}. Hint: set that mechanism, or remove the parameter", name,
        mechanism));
  }
  return {};
}

std::string_view without_blanks(std::string_view text) {
  text.remove_prefix(std::min(text.find_first_not_of(" \t\r\n"), text.size()));
  return text.substr(0, text.find_last_not_of(" \t\r\n") + 1);
}

/// As in librdkafka, a backslash escapes a comma.
std::vector<std::string> extension_entries(std::string_view list) {
  std::vector<std::string> entries(1);
  bool is_escaped = false;
  for (const char c : list) {
    if (c == ',' && !is_escaped) entries.emplace_back();
    else if (c != '\\' || is_escaped) entries.back() += c;
    is_escaped = c == '\\' && !is_escaped;
  }
  return entries;
}

/// RFC 7628, section 3.1.
Result<void> add_extensions(TokenIssuer& issuer, std::string_view list) {
  const auto is_letter = [](char c) { return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z'); };
  const auto is_printable = [](char c) { return c >= ' ' && c <= '~'; };
  for (const std::string& each : extension_entries(list)) {
    const std::string_view entry = without_blanks(each), name = entry.substr(0, entry.find('='));
    if (entry.empty()) continue;
    if (name.empty() || name == entry || name == "auth" || !std::ranges::all_of(name, is_letter) ||
        !std::ranges::all_of(entry, is_printable)) {
      return wrong_sign_in(fmt::format(
          "`{}` has the invalid entry {:?}. Hint: use comma-separated `name=value` pairs in ASCII; a name consists "
          "of letters and is not `auth`",
          oauth_extensions, entry));
    }
    issuer.extensions.emplace_back(name, entry.substr(name.size() + 1));
  }
  return {};
}

Result<OAuthClient> oauth_client_of(const ConnectorSettings& settings, const catalog::PermissionsPtr& permissions) {
  const std::string method = lowercase_setting(settings, oauth_method);
  if (!method.empty() && method != "oidc" && method != "default")
    return wrong_sign_in(fmt::format("`{}` must be oidc, got {}. Hint: remove the parameter", oauth_method, method));
  for (const std::string_view name : {oauth_url, oauth_id, oauth_secret}) {
    if (!text_of(settings, name).empty()) continue;
    return wrong_sign_in(fmt::format(
        "OAUTHBEARER has no source of tokens, because `{}` is missing. Hint: set `{}`, `{}` and `{}`; for Amazon MSK, "
        "use `sasl_mechanism: \"{}\"`",
        name, oauth_url, oauth_id, oauth_secret, iam_mechanism));
  }
  Result<net::HttpUrl> url = net::HttpUrl::parse(text_of(settings, oauth_url));
  if (!url) return wrong_sign_in(fmt::format("`{}`: {}", oauth_url, url.error().message()));
  if (url->server.tls) url->server.tls = net::Tls{.ca_file = std::string(text_of(settings, oauth_ca_file))};
  url->server.egress = catalog::egress_of(permissions);
  return OAuthClient{.endpoint = std::move(*url),
                     .id = std::string(text_of(settings, oauth_id)),
                     .secret = Secret(text_of(settings, oauth_secret)),
                     .scope = std::string(text_of(settings, oauth_scope))};
}

Error with_oauth_hint(const Error& error) {
  const std::string hint = error.code() == ErrorCode::permission_denied
                               ? fmt::format("check `{}`, `{}` and `{}`", oauth_id, oauth_secret, oauth_scope)
                               : fmt::format("check `{}` and the identity provider", oauth_url);
  return {error.code(), with_default_hint(error.message(), hint)};
}

Result<TokenIssuer> oauth_issuer(const ConnectorSettings& settings, const catalog::PermissionsPtr& permissions) {
  VARPULIS_TRY(const OAuthClient client, oauth_client_of(settings, permissions));
  TokenIssuer issuer{
      .issue = [client](const std::function<bool()>& is_cancelled) -> Result<BearerToken> {
        Result<BearerToken> token = client.request_token(is_cancelled);
        if (!token) return with_oauth_hint(token.error());
        return token;
      },
      .name = fmt::format("an OAuth token from {}", client.endpoint.server.text()),
      .rejection_hint = fmt::format("check `{}` and `{}`, and the issuer and audience that the broker expects",
                                    oauth_scope, oauth_extensions)};
  VARPULIS_CHECK(add_extensions(issuer, text_of(settings, oauth_extensions)));
  return issuer;
}

Result<std::string> iam_region(const ConnectorSettings& settings, const AwsEnvironment& environment) {
  std::string region(text_of(settings, "region"));
  if (const data::Value* const brokers = settings.find("brokers"); region.empty() && brokers != nullptr)
    region = msk_region(setting_text(*brokers));
  if (region.empty()) region = environment.get({"AWS_REGION", "AWS_DEFAULT_REGION"});
  if (region.empty())
    return wrong_sign_in(
        "missing parameter `region`, which the names in `brokers` do not contain. Hint: set it to "
        "the AWS region of the cluster");
  if (region.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-") != std::string::npos)
    return wrong_sign_in(
        fmt::format("invalid AWS region {:?}. Hint: set `region` to a name such as eu-west-1", region));
  return region;
}

Result<TokenIssuer> iam_issuer(const ConnectorSettings& settings, const catalog::PermissionsPtr& permissions) {
  // Signing is local, and a token is valid only as long as the temporary credentials that signed it.
  static constexpr std::chrono::minutes renewal_interval{1};
  constexpr std::array<std::string_view, 2> user_parameters = {"username", "password"};
  VARPULIS_CHECK(check_unset(settings, user_parameters, "PLAIN or SCRAM"));
  const AwsEnvironment environment(permissions == nullptr);
  VARPULIS_TRY(const std::string region, iam_region(settings, environment));
  VARPULIS_TRY(AwsCredentialProvider provider, aws_credentials_of(settings, environment, region));
  return TokenIssuer{
      .issue = [provider, region](const std::function<bool()>& is_cancelled) mutable -> Result<BearerToken> {
        AwsFailure failure;
        const std::optional<AwsCredentials> credentials = provider.get({.is_cancelled = is_cancelled}, failure);
        if (!credentials)
          return Error(ErrorCode::unavailable, with_default_hint(failure.cause, "check that this host can reach STS"));
        const auto now = std::chrono::system_clock::now();
        return BearerToken{.value = msk_token(*credentials, region, aws_now()),
                           .expires_at = now + msk_token_lifetime,
                           .renew_at = now + renewal_interval};
      },
      .name = "an IAM token for Amazon MSK",
      .rejection_hint = fmt::format("check the AWS credentials, that their policy allows kafka-cluster:Connect, and "
                                    "that the cluster is in region {}",
                                    region)};
}

/// As take_kafka_sign_in(), without changing the settings.
Result<std::shared_ptr<TokenRefresher>> kafka_tokens(const ConnectorSettings& settings,
                                                     const catalog::PermissionsPtr& permissions) {
  const std::string_view mechanism = text_of(settings, "sasl_mechanism");
  const bool is_oauth = mechanism == oauth_mechanism, is_iam = mechanism == iam_mechanism;
  if (!is_iam) VARPULIS_CHECK(check_unset(settings, iam_parameters, iam_mechanism));
  if (!is_iam && (!is_oauth || library_obtains_tokens(settings))) return std::shared_ptr<TokenRefresher>();
  if (const std::string protocol = lowercase_setting(settings, "security_protocol"); !protocol.starts_with("sasl")) {
    if (is_oauth) return std::shared_ptr<TokenRefresher>();  // as released, so that a profile can turn SASL off
    return wrong_sign_in(fmt::format(
        "`sasl_mechanism` is {} but has no effect because `security_protocol` is {}. Hint: use sasl_ssl, or "
        "sasl_plaintext on a trusted network",
        mechanism, protocol.empty() ? "plaintext" : protocol));
  }
  VARPULIS_TRY(TokenIssuer issuer, is_iam ? iam_issuer(settings, permissions) : oauth_issuer(settings, permissions));
  return std::make_shared<TokenRefresher>(std::move(issuer));
}

}  // namespace

Result<std::shared_ptr<TokenRefresher>> take_kafka_sign_in(std::span<ConnectorSettings> settings,
                                                           const catalog::PermissionsPtr& permissions) {
  Result<std::shared_ptr<TokenRefresher>> tokens = kafka_tokens(settings.front(), permissions);
  if (!tokens)
    return Error(tokens.error().code(),
                 fmt::format("connector {}: {}", settings.front().connector, tokens.error().message()));
  const bool has_tokens = *tokens != nullptr;
  const bool is_for_library = !has_tokens && library_obtains_tokens(settings.front());
  for (ConnectorSettings& each : settings) {
    std::erase_if(each.parameters, [has_tokens, is_for_library](const auto& given) {
      const bool is_ours =
          std::ranges::count(oauth_parameters, given.first) + std::ranges::count(iam_parameters, given.first) > 0;
      if (is_for_library) return is_ours && setting_text(given.second).empty();
      return is_ours || (has_tokens && given.first == "sasl_mechanism");
    });
    if (has_tokens) each.parameters.emplace_back("sasl_mechanism", data::Value::text(oauth_mechanism));
  }
  return tokens;
}

Result<std::string> reach_kafka(const ConnectorSettings& settings) {
  ConnectorSettings own = without_schema_parameters(settings);
  VARPULIS_TRY(const std::shared_ptr<TokenRefresher> tokens, take_kafka_sign_in({&own, 1}, nullptr));
  if (tokens == nullptr) return reach_by_part("kafka", own);
  VARPULIS_CHECK(tokens->wait_for_token());
  return reach_by_part("kafka", own, tokens->table());
}

}  // namespace varpulis::connect
