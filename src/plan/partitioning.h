#pragma once
#include <string>
#include <vector>

#include "plan/plan.h"

namespace varpulis::plan {

/// Whether a whole program can run as partitions that each receive a share of the events and the time of all events.
struct Partitioning {
  std::vector<PartitionObstacle> obstacles;  // at most one for each component; if there is any, the rest is empty
  /// Events of other types can go to any partition. Includes the names of streams, which events can have as their type.
  std::vector<ShardKey> keys;
  std::vector<std::string> as_missing;  // as in Division
  /// Streams whose partitions must also exchange catalog::OperatorSpec::rows_for_other_shards() in each epoch. Worker
  /// threads do that. Partitions that cannot communicate give exact results only if this is empty.
  std::vector<std::string> exchanging_streams;
  std::vector<std::uint32_t> copied;  // as in Division
  std::vector<std::string>
      broadcast_types;  // every partition needs their events: those of copied tables, and tombstones

  [[nodiscard]] bool possible() const { return obstacles.empty(); }
};

/// Unlike in Component::division, unconnected streams must agree on the key of each event type, and patterns may record
/// their matches.
[[nodiscard]] Partitioning partitioning(const Plan& plan);
/// For independent tasks, which promise only the results of each key, for ordered input. No stream is exchanging.
[[nodiscard]] Partitioning independent_partitioning(const Plan& plan);

/// The keys of the input types: "Bid by item, Sold by item".
[[nodiscard]] std::string input_keys_text(const Plan& plan, const std::vector<ShardKey>& keys);

}  // namespace varpulis::plan
