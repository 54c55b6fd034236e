#pragma once
#include "catalog/source.h"

namespace varpulis::connect {

/// Messages that others send, by UDP, TCP or TLS. They are not confirmed.
[[nodiscard]] Result<std::unique_ptr<catalog::Source>> open_syslog_source(const std::vector<catalog::ConnectorSettings>& subscriptions, const catalog::SourceHost& host);

}  // namespace varpulis::connect
