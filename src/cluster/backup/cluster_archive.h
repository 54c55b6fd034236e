#pragma once
// Converts between the archive and the ClusterCopy that coordinators send and accept.
#include "cluster/backup/cluster_copy.h"
#include "transfer/archive_contents.h"
#include "transfer/archive_writer.h"

namespace varpulis::cluster {

/// Starts the ClusterCopy::cluster of a copy that was made from the archive of a single server.
inline constexpr std::string_view server_origin = "server-";

using StateReader = std::function<Result<std::deque<hosting::Piece>>(const tenancy::Placement& placement)>;
/// Adds the journal entries since the last StateReader call for this placement to its result.
using StateExtender =
    std::function<Result<void>(const tenancy::Placement& placement, std::deque<hosting::Piece>& pieces)>;
/// The archive of a copy with its replicated states. `copy` outlives the result.
[[nodiscard]] Result<journal::ObjectStore::Source> archive_of(const ClusterCopy& copy, const std::string& release,
                                                              const StateReader& read,
                                                              transfer::ArchiveSource::OpenAlerts open_alerts = nullptr,
                                                              const StateExtender& extend = nullptr);
/// The reverse, without the states. The pipelines of a single server get replicated placements.
[[nodiscard]] ClusterCopy copy_of(const transfer::ArchiveContents& archive);

}  // namespace varpulis::cluster
