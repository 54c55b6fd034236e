#pragma once
#include "state/outline.h"

namespace varpulis::state {

/// Writes the state of one old shard with state/keyed_items.h. Called again for each layout on which shards disagree.
using ShardSaver = std::function<void(SnapshotWriter& to)>;

/// Splices the snapshots of the old shards, at least one, into `shards` snapshots of the same format. Bytes are copied
/// once; ordering n records takes O(n log n) comparisons at most. Fails if the old shards are inconsistent.
[[nodiscard]] Result<std::vector<std::string>> redistribute(std::span<const ShardSaver> old_shards,
                                                            const KeyRouter& router, std::uint32_t shards);

/// The snapshot of one shard, with its slots numbered without gaps.
[[nodiscard]] std::string renumbered(const ShardSaver& shard);

}  // namespace varpulis::state
