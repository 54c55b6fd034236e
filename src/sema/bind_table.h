#pragma once
// `table` declarations, and the streams that aggregate a table.
#include <vector>

#include "sema/pipeline.h"

namespace varpulis::sema {

/// `.key`, `.delete_when` or `.expire`.
[[nodiscard]] bool is_table_clause(const vpl::Call& call);
/// Reports one that is not among the operators of a table.
void reject_table_clause(Analysis& analysis, const vpl::Call& call);

struct TableClauses {
  const vpl::Call* key = nullptr;
  const vpl::Call* delete_when = nullptr;
  const vpl::Call* expire = nullptr;
};
/// Takes them out of the calls of a table, and checks their order.
[[nodiscard]] TableClauses take_table_clauses(Analysis& analysis, std::vector<const vpl::Call*>& calls);

/// Appends the operator that stores the rows, after the other operators were bound.
void bind_table(Analysis& analysis, Pipeline& pipeline, const TableClauses& clauses, BoundStream& table);

/// Whether the stream has an `.aggregate` that describes the current rows of a table.
[[nodiscard]] bool aggregates_table(const Declarations& declarations, const vpl::StreamDeclaration& stream);
/// Turns the first operators of such a stream into one that reads the changes of the table.
void bind_table_aggregate(Analysis& analysis, BoundStream& stream);

/// After all streams are bound: offers changes to aggregates, and finds the Kafka topics that fill tables.
void connect_tables(Analysis& analysis);

}  // namespace varpulis::sema
