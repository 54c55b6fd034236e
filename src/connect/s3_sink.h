#pragma once
#include "catalog/connector.h"

namespace varpulis::connect {

/// How long rows are collected for one object.
inline constexpr std::int64_t s3_batch_delay_ms = 60'000;

/// Rows as objects. The key of each has the numbers of its first and last row, by which a later run sees what is there: none comes twice.
[[nodiscard]] Result<std::unique_ptr<catalog::Sink>> open_s3_sink(const catalog::ConnectorSettings& settings, const catalog::SinkHost& host);
/// What is wrong with the settings.
[[nodiscard]] Result<void> check_s3_sink(const catalog::ConnectorSettings& settings);
/// As catalog::ConnectorDescriptor::test: lists the bucket.
[[nodiscard]] Result<std::string> reach_s3(const catalog::ConnectorSettings& settings, catalog::ConnectorUse use);

}  // namespace varpulis::connect
