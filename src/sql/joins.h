#pragma once
// The ways in which a table is joined to a chain. Each returns false after an error.
#include "sql/chain.h"

namespace varpulis::sql {

/// One join of a query.
struct JoinStep {
  const Query& query;
  const Join& join;
  Identifier alias;  // of the right side
  /// ON and USING.
  std::vector<Expression> conditions;
  /// The conjuncts of WHERE, from which an inner join takes those that it can test. Null: they apply only afterwards.
  std::vector<Expression>* filters = nullptr;
};

// join_streams.cpp
/// Interval, window and regular joins. `looks_back`: a row joins only with the rows of `right` before it.
[[nodiscard]] bool join_streams(Chain& left, Chain right, JoinStep step, bool looks_back = false);
/// Adds the columns of the right side to a flow. The repeated columns of USING need their table's name.
void add_joined_columns(Flow& flow, std::vector<Column> columns, const JoinStep& step);

// join_lookups.cpp
/// FOR SYSTEM_TIME AS OF on a table with a primary key.
[[nodiscard]] bool join_stored_table(Chain& left, DeclaredTable& table, JoinStep step);
/// `is_own` selects the references to the columns of the file.
[[nodiscard]] bool join_file(Chain& left, JoinStep step, const std::function<bool(const Expression&)>& is_own);
[[nodiscard]] bool join_unnest(Chain& left, JoinStep step);

}  // namespace varpulis::sql
