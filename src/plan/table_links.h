#pragma once
// Connects tables with the streams that look them up (docs/reference/semantics.md#tables).
#include "plan/plan.h"

namespace varpulis::plan {

/// The tables that the stream looks up, by their index in the program.
[[nodiscard]] std::vector<std::size_t> tables_read_by(const sema::BoundStream& stream);

/// Whether the lookup is SQL's FOR SYSTEM_TIME AS OF, which sees all changes up to the timestamp of its row.
[[nodiscard]] bool is_temporal_join(const Stage& reader, const Stage& table);

/// A lookup must follow the reorder operators of its stream, so input filters that have one become its first operator.
void defer_filters_with_lookups(sema::BoundStream& stream);

/// Fills in Stage::tables, `needed`, `awaited` and `followed`, and tells each table how it is used. Before order_chains().
void link_tables(Plan& plan);

/// Sets sema::BoundSource::tables of each changelog.
void identify_changelogs(Plan& plan);

/// Where tasks read their own partitions: whether each reads all of this source. It then has no `partitioned_by`, and
/// only fills tables that no stream reads as its source.
[[nodiscard]] bool is_read_whole(const Plan& plan, const sema::BoundSource& source);

/// Whether the lookups of the operator have to wait for overdue deadlines.
[[nodiscard]] bool awaits_table(const Plan& plan, const Stage& stage, const catalog::BoundOperator& op);

/// Whether the stage reads the changes of a table to aggregate its rows.
[[nodiscard]] bool aggregates_table(const Stage& stage, const Stage& table);

}  // namespace varpulis::plan
