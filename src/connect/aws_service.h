#pragma once
// Where a service of Amazon's, or one like it, is, and the credentials for it.
#include <memory>
#include <string>

#include "catalog/lookup.h"
#include "connect/aws_credentials.h"

namespace varpulis::net {
class Egress;
}

namespace varpulis::connect {

/// For hints in messages.
inline constexpr std::string_view aws_credential_sources =
    "set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or AWS_ROLE_ARN and AWS_WEB_IDENTITY_TOKEN_FILE, or add both "
    "keys to the profile AWS_PROFILE in the shared credentials file";

/// From the parameters `access_key`, `secret_key` and `session_token`, or else from the environment.
/// Errors: `permission_denied`, there are none.
[[nodiscard]] Result<AwsCredentialProvider> aws_credentials_of(const catalog::ConnectorSettings& settings,
                                                               const AwsEnvironment& environment,
                                                               std::string_view region);

/// Uses the parameters `url`, `region`, `access_key`, `secret_key` and `session_token`. The environment supplies
/// missing credentials and a missing region, except to programs with an `egress` rule, which belong to tenants.
class AwsService {
 public:
  /// `host` is the one of Amazon's, with {region} in it; `url` takes its place. Errors: `permission_denied`, no credentials; a wrong address.
  [[nodiscard]] static Result<std::unique_ptr<AwsService>> open(const catalog::ConnectorSettings& settings, std::string_view service, std::string_view host, std::shared_ptr<const net::Egress> egress);

  /// Signs and sends the request, with retries. Returns the failure of the last attempt, or AwsFault::none.
  [[nodiscard]] AwsFailure ask(AwsRequest request, HttpExchange::Answer& answer, const AwsRetry& retry);
  [[nodiscard]] const std::string& place() const { return place_; }

 private:
  AwsService() = default;
  [[nodiscard]] AwsFailure attempt(AwsRequest& request, HttpExchange::Answer& answer, const AwsRetry& retry);
  /// Restores `request` before it returns, which avoids a copy of the body.
  [[nodiscard]] std::string signed_text(AwsRequest& request, const AwsCredentials& credentials) const;

  std::string service_, region_, place_, host_;
  std::string path_;  // of the address, before every path
  std::optional<AwsCredentialProvider> credentials_;
  std::unique_ptr<HttpExchange> exchange_;
};

}  // namespace varpulis::connect
