#pragma once
// The syntax tree of queries and statements.
#include <memory>

#include "sql/match_syntax.h"

namespace varpulis::sql {

struct Query;

/// `AS name (columns)`. Without an alias, the name is empty.
struct TableAlias {
  Identifier name;
  std::vector<Identifier> columns;
};

/// TUMBLE, HOP or SESSION.
struct WindowFunction {
  Expression call;  // its operands are the time column and the intervals
  std::vector<Expression> partition_by;
};

/// A table or subquery, with an optional window function or MATCH_RECOGNIZE clause over it.
struct From {
  Identifier table;
  std::unique_ptr<Query> subquery;
  std::optional<WindowFunction> window;
  TableAlias alias;
  std::unique_ptr<MatchRecognize> match;
  TableAlias match_alias;
};

/// An item of WITH, a view, or a top-level query, which has no name.
struct NamedQuery {
  TableAlias alias;
  std::unique_ptr<Query> query;
  SourceSpan at = {};
};

struct Query {
  SourceSpan at;  // of SELECT
  std::vector<NamedQuery> with;
  std::vector<NamedExpression> items;  // without an alias, the name is empty
  From from;
  std::optional<Expression> where;
  std::vector<Expression> group_by;
  std::optional<Expression> having;
  std::vector<SortKey> order_by;
  SourceSpan order_at;
  std::optional<std::int64_t> limit;
};

}  // namespace varpulis::sql
