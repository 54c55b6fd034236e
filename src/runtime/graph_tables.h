#pragma once
// What tables need of the runtime between epochs.
#include <span>

#include "runtime/graph_state.h"

namespace varpulis::runtime {

/// Gives the stages of a shard access to its tables.
void link_tables(GraphState& state, std::uint32_t shard);

/// After all stages that look these tables up have run in the shard: removes the versions that none can ask for.
void settle_tables(GraphState& state, std::span<const std::uint32_t> tables, std::uint32_t shard,
                   const data::Epoch& epoch);

/// After a load: adds `rows`, which are a table or one of its shards, to the aggregates over that table.
void fill_aggregates(GraphState& state, const plan::Stage& table, const table::Table& rows);

}  // namespace varpulis::runtime
