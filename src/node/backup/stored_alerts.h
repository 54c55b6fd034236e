#pragma once
// Stored alerts in `cluster backup` and `restore`. They are not in JetStream, so they pass through the coordinator.
#include "api_client/client.h"
#include "transfer/archive_writer.h"

namespace varpulis::node {

/// `coordinator` outlives the result.
[[nodiscard]] transfer::ArchiveSource::OpenAlerts alerts_from(api_client::Client& coordinator);
/// Uploads the alerts and silences of the `restored` tenants, and appends what the coordinator reports to `notes`.
[[nodiscard]] Result<void> restore_alerts(api_client::Client& coordinator, const transfer::ArchiveInput& archive,
                                          const tenancy::Contents& restored, std::vector<std::string>& notes);

}  // namespace varpulis::node
