#pragma once
#include "catalog/sink.h"

namespace varpulis::connect {

/// Sends rows as messages of RFC 5424, by TCP, TLS or UDP. The receiver does not confirm them.
[[nodiscard]] Result<std::unique_ptr<catalog::Sink>> open_syslog_sink(const catalog::ConnectorSettings& settings, const catalog::SinkHost& host);
/// What is wrong with the settings.
[[nodiscard]] Result<void> check_syslog(const catalog::ConnectorSettings& settings);
[[nodiscard]] std::string target_of_syslog(const catalog::ConnectorSettings& settings);

}  // namespace varpulis::connect
