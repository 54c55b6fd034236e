#pragma once
#include "catalog/sink.h"

namespace varpulis::connect {

/// Mails rows; those that come within a short time go together.
[[nodiscard]] Result<std::unique_ptr<catalog::Sink>> open_email_sink(const catalog::ConnectorSettings& settings, const catalog::SinkHost& host);
[[nodiscard]] Result<void> check_email(const catalog::ConnectorSettings& settings);
[[nodiscard]] std::int64_t batch_delay_of_email(const catalog::ConnectorSettings& settings);
[[nodiscard]] std::string target_of_email(const catalog::ConnectorSettings& settings);

}  // namespace varpulis::connect
