#pragma once
// Temporary credentials of a role, which STS issues for an OpenID Connect token (AssumeRoleWithWebIdentity).
#include <optional>
#include <string>

#include "connect/aws_response.h"
#include "connect/aws_signature.h"

namespace varpulis::connect {

/// A process has one role, from its environment. Its credentials are cached for all threads, because each checkpoint
/// opens a new store.
struct AwsWebIdentity {
  std::string role, session, token_file, sts_url;

  /// Makes at most one request to STS. Sets `failure` if there are no valid credentials.
  [[nodiscard]] std::optional<AwsCredentials> credentials(const AwsRetry& retry, AwsFailure& failure) const;
  /// Removes `rejected` from the cache.
  static void discard(const AwsCredentials& rejected);
};

}  // namespace varpulis::connect
