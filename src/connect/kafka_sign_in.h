#pragma once
// The SASL mechanisms of Kafka for which the program obtains the tokens: OAuth client credentials and MSK IAM.
#include <memory>
#include <span>

#include "catalog/connector.h"

namespace varpulis::connect {

class TokenRefresher;

/// Replaces the parameters of these mechanisms by what the plugin needs. `settings` all belong to one connector. Makes
/// no request. Null: no tokens are needed, or librdkafka obtains them. Errors: incomplete or contradictory parameters.
[[nodiscard]] Result<std::shared_ptr<TokenRefresher>> take_kafka_sign_in(std::span<catalog::ConnectorSettings> settings,
                                                                         const catalog::PermissionsPtr& permissions);

/// As catalog::ConnectorDescriptor::test.
[[nodiscard]] Result<std::string> reach_kafka(const catalog::ConnectorSettings& settings);

}  // namespace varpulis::connect
