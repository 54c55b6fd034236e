#pragma once
#include "catalog/source.h"

namespace varpulis::connect {

/// A web hook: others send events to it. Nothing listens before it is started. With a `url` and nothing of a hook, the stream of events there.
[[nodiscard]] Result<std::unique_ptr<catalog::Source>> open_http_source(const std::vector<catalog::ConnectorSettings>& subscriptions, const catalog::SourceHost& host);
/// Whether a `.from` means what was sent there: the part of the path below the connector's.
[[nodiscard]] bool is_http_topic_of(const catalog::ConnectorSettings& subscription, std::string_view topic);
/// Senders repeat what was not answered. Servers that number the events of a stream could go on, but that is not known
/// beforehand.
[[nodiscard]] catalog::Recurrence recurrence_of_http(const catalog::ConnectorSettings& subscription);

}  // namespace varpulis::connect
