#include "connect/aws_credentials.h"

#include <cstdlib>

#include "connect/aws_profile.h"
#include "os/platform.h"
#include "os/text_file.h"

namespace varpulis::connect {
namespace {

std::optional<AwsWebIdentity> web_identity_in(const AwsEnvironment& environment, std::string_view region) {
  const std::string regional =
      fmt::format("https://sts.{}.amazonaws.com", environment.get({"AWS_REGION", "AWS_DEFAULT_REGION"}, region));
  AwsWebIdentity identity{.role = environment.get({"AWS_ROLE_ARN"}),
                          .session = environment.get({"AWS_ROLE_SESSION_NAME"}, "varpulis"),
                          .token_file = environment.get({"AWS_WEB_IDENTITY_TOKEN_FILE"}),
                          .sts_url = environment.get({"AWS_ENDPOINT_URL_STS", "AWS_ENDPOINT_URL"}, regional)};
  if (identity.role.empty() || identity.token_file.empty()) return std::nullopt;
  return identity;
}

}  // namespace

std::string AwsEnvironment::get(std::initializer_list<const char*> names, std::string_view otherwise) const {
  for (const char* const variable : names) {
    const std::optional<std::string> value = is_visible_ ? os::environment_value(variable) : std::nullopt;
    if (value && !value->empty()) return *value;
  }
  return std::string(otherwise);
}

std::optional<AwsCredentialProvider> AwsCredentialProvider::find(AwsCredentials given,
                                                                 const AwsEnvironment& environment,
                                                                 std::string_view region) {
  AwsCredentialProvider provider;
  AwsCredentials& keys = provider.keys_ = std::move(given);
  // Half a key pair is a mistake, and must not select another identity.
  const auto has_no_key = [&keys] { return keys.access_key.empty() && keys.secret_key.empty(); };
  if (has_no_key()) {
    keys = {.access_key = environment.get({"AWS_ACCESS_KEY_ID"}),
            .secret_key = Secret(environment.get({"AWS_SECRET_ACCESS_KEY"})),
            .session_token = Secret(environment.get({"AWS_SESSION_TOKEN"}))};
  }
  if (has_no_key()) {
    provider.identity_ = web_identity_in(environment, region);
    if (provider.identity_) return provider;
    const std::string home = environment.get({"HOME"});
    provider.file_ = environment.get({"AWS_SHARED_CREDENTIALS_FILE"}, home.empty() ? home : home + "/.aws/credentials");
    provider.profile_ = environment.get({"AWS_PROFILE"}, "default");
    provider.read_profile();
  }
  if (!keys.is_complete()) return std::nullopt;
  return provider;
}

void AwsCredentialProvider::read_profile() {
  if (file_.empty()) return;
  // While another process rewrites the file, the previous keys stay in use.
  Result<std::string> text = os::read_file(file_);
  if (!text) return;
  const Secret content(std::move(*text));
  if (std::optional<AwsCredentials> found = parse_aws_profile(content.reveal(), profile_)) keys_ = std::move(*found);
}

std::optional<AwsCredentials> AwsCredentialProvider::get(const AwsRetry& retry, AwsFailure& failure) {
  if (identity_) return identity_->credentials(retry, failure);
  read_profile();
  return keys_;
}

bool AwsCredentialProvider::reject(const AwsCredentials& credentials) const {
  if (identity_) AwsWebIdentity::discard(credentials);
  return identity_ || !file_.empty();
}

}  // namespace varpulis::connect
