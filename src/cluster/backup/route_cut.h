#pragma once
// Routes in backups and restores (docs/adr/0039).
//
// A restored route is exact if the receiver has every row that the sender's checkpoint counts as acknowledged, and no
// row that the sender's journal cannot reproduce. transfer::ArchiveWriter ensures both by capturing all checkpoints
// first, and then the ends of the journals, receivers first. The sender then continues its series of row numbers, and
// the receiver discards the rows that it already has.
#include <functional>
#include <set>

#include "transfer/archive_contents.h"

namespace varpulis::cluster {

/// The ids of the pipelines that have routes, each after those that it sends to.
[[nodiscard]] std::vector<std::string> routed_pipelines(const tenancy::Group& group);

struct RestoredRoutes {
  /// The senders that continue their series. For the others, a receiver that is ahead would discard new rows.
  std::set<std::string> continued;
  std::vector<std::string> notes;  // for each route that may lose or repeat rows
};
/// `is_restored`: whether the restore imports the state of this pipeline.
[[nodiscard]] RestoredRoutes restored_routes(
    const transfer::ArchiveContents& archive,
    const std::function<bool(const transfer::ArchiveContents::Program& program)>& is_restored);

}  // namespace varpulis::cluster
