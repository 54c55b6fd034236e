#pragma once
// Copies alerts with their states and silences out of one table and into another, for backups and moves.
#include <functional>

#include "alerts/alert_table.h"

namespace varpulis::alerts {

/// About a megabyte at most.
[[nodiscard]] Result<AlertBatch> export_batch(AlertTable& table, const ExportQuery& query);
/// Idempotent. An alert that the table already has keeps the more advanced of the two states.
[[nodiscard]] Result<void> import_batch(AlertTable& table, const AlertBatch& batch);

[[nodiscard]] std::string encode_batch(const AlertBatch& batch);
[[nodiscard]] Result<AlertBatch> decode_batch(std::string_view bytes);

using BatchSource = std::function<Result<AlertBatch>(const ExportQuery& query)>;
/// Each call of the result returns the next encoded batch of a tenant, and an empty string at the end.
[[nodiscard]] std::function<Result<std::string>()> encoded_batches(BatchSource source, std::string tenant);

}  // namespace varpulis::alerts
