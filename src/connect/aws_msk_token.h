#pragma once
// Tokens for IAM access control in Amazon MSK: a presigned URL, which Kafka receives as an OAUTHBEARER token.
#include <chrono>
#include <string_view>

#include "connect/aws_signature.h"

namespace varpulis::connect {

inline constexpr std::chrono::seconds msk_token_lifetime{900};

[[nodiscard]] Secret msk_token(const AwsCredentials& credentials, std::string_view region, EventTime time);

/// The region in the first MSK host name of a comma-separated list of brokers. Empty if there is none.
[[nodiscard]] std::string_view msk_region(std::string_view brokers);

}  // namespace varpulis::connect
