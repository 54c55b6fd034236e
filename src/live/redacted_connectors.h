#pragma once
// Opens sinks and sources whose errors, states and notes have `***` in place of their secrets, which the other side may
// repeat. So logs, dead letters, the journal and the routes of a server never get them. Events and rows pass unchanged.
#include <memory>
#include <vector>

#include "catalog/connector.h"

namespace varpulis::live {

/// As SinkSupport::open of `type`, which has one.
[[nodiscard]] Result<std::unique_ptr<catalog::Sink>> open_sink(const catalog::ConnectorDescriptor& type,
                                                               const catalog::ConnectorSettings& settings,
                                                               catalog::SinkHost host);

/// As SourceSupport::open of `type`, which has one.
[[nodiscard]] Result<std::unique_ptr<catalog::Source>> open_source(
    const catalog::ConnectorDescriptor& type, const std::vector<catalog::ConnectorSettings>& subscriptions,
    const catalog::SourceHost& host);

}  // namespace varpulis::live
