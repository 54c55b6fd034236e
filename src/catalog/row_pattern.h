#pragma once
// What the analysis passes to the operator of SQL's MATCH_RECOGNIZE.
#include "catalog/operator.h"
#include "rowpattern/clause.h"

namespace varpulis::catalog {

inline constexpr std::string_view match_recognize_name = "sql.match_recognize";

struct BoundRowPattern {
  std::shared_ptr<const rowpattern::Clause> clause;
  /// A formula finds a reading in the column of that name or, row by row, in the captured value at its index.
  std::vector<ExpressionPtr> expressions;
  std::vector<const AggregateDescriptor*> aggregates;  // by reading; null: it is no aggregate
  PatternPtr description;
  std::vector<Conjuncts> conjuncts = {};  // by expression, where explanations are asked for
};

}  // namespace varpulis::catalog
