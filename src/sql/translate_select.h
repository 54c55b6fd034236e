#pragma once
// The clauses of one SELECT after FROM.
#include "sql/clauses.h"

namespace varpulis::sql {

struct SelectOptions {
  std::optional<Expression> where;      // what the joins have left of WHERE
  bool sorts = false;                   // ORDER BY applies
  std::span<const ColumnLimit> limits;  // of the query that reads this one
};

/// False after an error.
[[nodiscard]] bool add_select(Chain& chain, const Query& query, const SelectOptions& options);

}  // namespace varpulis::sql
