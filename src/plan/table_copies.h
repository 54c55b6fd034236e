#pragma once
// A table is divided among shards if every lookup uses the key by which its row is sharded. Otherwise each shard needs a
// copy (docs/reference/semantics.md#tables).
#include <functional>
#include <set>
#include <span>

#include "plan/plan.h"

namespace varpulis::plan {

using CopiedTables = std::set<std::uint32_t>;  // ranks

/// Copies as few tables as possible. `quality` of a choice: how much of the program it lets run in shards.
/// `by_type`: all rows of an event type take the same route, so the input of a copy must have no other readers.
[[nodiscard]] CopiedTables choose_copied_tables(const Plan& plan, std::span<const Component> components, bool by_type,
                                                const std::function<std::size_t(const CopiedTables&)>& quality);

/// Whether every shard gives the stage all input events of the type.
[[nodiscard]] bool reads_all_rows(const Division& division, std::uint32_t rank, std::string_view type);

}  // namespace varpulis::plan
