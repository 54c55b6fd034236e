#pragma once
// Unacknowledged alerts, as a checkpoint stores them.
#include "base/result.h"
#include "hosting/alerts.h"
#include "state/snapshot.h"

namespace varpulis::hosting {

/// Appends a batch. Its program is that of the checkpoint.
void save_alerts(const Alerts& alerts, state::SnapshotWriter& to);
/// The batches that save_alerts() has written, without their program. Invalid alerts are counted as missed.
[[nodiscard]] Result<std::vector<Alerts>> load_alerts(std::string_view bytes);

/// Whether its summary and details are JSON objects. Responses embed both as they are, and backups come from clients.
[[nodiscard]] bool has_valid_json(const Alert& alert);

}  // namespace varpulis::hosting
