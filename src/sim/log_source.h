#pragma once
// Reads a partitioned log as the Kafka source reads a topic.
#include "catalog/source.h"
#include "sim/world.h"

namespace varpulis::sim {

/// The messages of each partition. It only grows.
using PartitionedLog = std::vector<std::vector<std::string>>;

/// `world` and `log` outlive the source. It reads the partitions of the task that `settings` names.
[[nodiscard]] std::unique_ptr<catalog::Source> open_log_source(World& world, const PartitionedLog& log,
                                                               const catalog::ConnectorSettings& settings);

}  // namespace varpulis::sim
