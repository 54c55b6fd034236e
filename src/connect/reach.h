#pragma once
// Whether a connector reaches its other side: for users who ask before they start a program. No row is sent, no event taken.
#include "catalog/connector.h"

namespace varpulis::connect {

/// As catalog::ConnectorDescriptor::test.
[[nodiscard]] Result<std::string> reach_mqtt(const catalog::ConnectorSettings& settings, catalog::ConnectorUse use);
/// That a server listens there. Signing in would be a mail that is broken off.
[[nodiscard]] Result<std::string> reach_email(const catalog::ConnectorSettings& settings, catalog::ConnectorUse use);
[[nodiscard]] Result<std::string> reach_to_read(const std::string& path);
[[nodiscard]] Result<std::string> reach_file(const catalog::ConnectorSettings& settings, catalog::ConnectorUse use);
/// Of types whose client shows only with a request whether it is welcome: that a server listens at the address of
/// `url`. A database in a file is looked for.
[[nodiscard]] Result<std::string> reach_url(const catalog::ConnectorSettings& settings, catalog::ConnectorUse use);
/// That the connector's `schema_registry` answers and accepts its credentials. Registers nothing.
[[nodiscard]] Result<std::string> reach_registry(const catalog::ConnectorSettings& settings);

}  // namespace varpulis::connect
