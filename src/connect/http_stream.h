#pragma once
#include "catalog/source.h"

namespace varpulis::connect {

/// Events that a web server sends to its clients: server-sent events.
[[nodiscard]] Result<std::unique_ptr<catalog::Source>> open_http_stream(const std::vector<catalog::ConnectorSettings>& subscriptions, const catalog::SourceHost& host);

}  // namespace varpulis::connect
