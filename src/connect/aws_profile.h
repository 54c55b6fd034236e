#pragma once
// The shared credentials file of the AWS tools.
#include <optional>
#include <string_view>

#include "connect/aws_signature.h"

namespace varpulis::connect {

/// The keys in section `[profile]` of `text`. No result unless it has both an access key and a secret key.
[[nodiscard]] std::optional<AwsCredentials> parse_aws_profile(std::string_view text, std::string_view profile);

}  // namespace varpulis::connect
