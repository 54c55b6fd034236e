#pragma once
// The syntax tree of MATCH_RECOGNIZE.
#include <optional>

#include "rowpattern/syntax.h"
#include "sql/expression_syntax.h"

namespace varpulis::sql {

struct NamedExpression {
  Identifier name;
  Expression value;
};

struct Subset {
  Identifier name;
  std::vector<Identifier> members;
};

struct MatchRecognize {
  SourceSpan at;  // of the keyword
  std::vector<Expression> partition_by;
  std::vector<SortKey> order_by;
  std::vector<NamedExpression> measures;
  rowpattern::RowsPerMatch rows = rowpattern::RowsPerMatch::one;
  rowpattern::Skip skip = rowpattern::Skip::past_last_row;
  Identifier skip_target;
  rowpattern::Pattern pattern;
  SourceSpan pattern_at;
  std::vector<Identifier> variables;  // of the pattern, each canonical name once, in order of appearance
  std::optional<Expression> within;   // an interval literal
  std::vector<Subset> subsets;
  std::vector<NamedExpression> definitions;
};

}  // namespace varpulis::sql
