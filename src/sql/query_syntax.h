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

/// TUMBLE, HOP, CUMULATE or SESSION.
struct WindowFunction {
  Expression call;  // its operands are the time column and the intervals
  std::vector<Expression> partition_by;
};

struct Unnest {
  Expression value;
  bool has_ordinality = false;
};

/// A table or subquery, with an optional window function or MATCH_RECOGNIZE clause over it.
struct From {
  Identifier table;
  std::unique_ptr<Query> subquery;
  std::vector<Query> union_all;  // in place of a table
  std::optional<WindowFunction> window;
  TableAlias alias;
  std::unique_ptr<MatchRecognize> match;
  TableAlias match_alias;
  // Only on the right of a join, in place of a table:
  std::optional<Identifier> file;  // its path
  std::optional<Unnest> unnest;
};

struct Join {
  enum class Kind : std::uint8_t { inner, left, right, full };

  SourceSpan at;
  Kind kind = Kind::inner;
  From right;
  std::optional<Expression> as_of;  // FOR SYSTEM_TIME AS OF
  std::optional<Expression> on;
  std::vector<Identifier> using_columns;

  /// Whether unmatched rows of that side are in the result.
  [[nodiscard]] bool preserves_left() const { return kind == Kind::left || kind == Kind::full; }
  [[nodiscard]] bool preserves_right() const { return kind == Kind::right || kind == Kind::full; }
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
  std::vector<Join> joins;
  std::optional<Expression> where;
  std::vector<Expression> group_by;
  std::optional<Expression> having;
  std::optional<Expression> qualify;
  std::vector<SortKey> order_by;
  SourceSpan order_at;
  std::optional<std::int64_t> limit;
  bool is_distinct = false;
};

}  // namespace varpulis::sql
