#pragma once
// The joins of one FROM clause, from left to right.
#include "sql/chain.h"

namespace varpulis::sql {

/// The right side of a join. A file and UNNEST have neither member.
struct JoinedTable {
  std::optional<Chain> rows = {};
  DeclaredTable* stored = nullptr;  // it is looked up by its primary key
};

/// `tables` has one entry for each join. Returns false after an error, and leaves the rest of WHERE in `where`.
[[nodiscard]] bool add_joins(Chain& chain, const Query& query, std::vector<JoinedTable> tables,
                             std::optional<Expression>& where);

}  // namespace varpulis::sql
