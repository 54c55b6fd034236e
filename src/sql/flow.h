#pragma once
// The rows at one point of a query, and the resolution of column names there.
#include "sql/relation.h"

namespace varpulis::sql {

/// On live input, each row of an aggregation without a window replaces the earlier row of its key.
struct Updates {
  std::string key;             // a field
  std::string withdrawn = {};  // a boolean field: the key no longer has a row. Empty: that never happens
  std::string cause = {};      // the construct, for messages
};

struct Flow {
  Relation relation;
  Identifier alias = {};
  std::size_t stream = 0;  // the index of the stream at whose end the rows are
  /// The streams that read the tables, until a window, a clause, a join or a sort delays the rows.
  std::vector<std::size_t> table_streams = {};
  std::optional<TableColumn> time_column = {};     // of the table, while it is the time of the rows
  std::optional<std::uint64_t> out_of_order = {};  // ns, of WATERMARK FOR, until an operator waits for it
  std::optional<Updates> updates = {};
  std::vector<Identifier> joined_tables = {};  // the aliases besides `alias`
  bool needs_qualifiers = false;               // several of the joined tables have unknown columns
  std::size_t internal_fields = 0;             // names generated so far
};

/// Resolves the columns of single rows, and rejects aggregates.
class RowResolver : public Resolver {
 public:
  /// `flow` and `diagnostics` outlive the resolver.
  RowResolver(const Flow& flow, Diagnostics& diagnostics) : flow_(flow), diagnostics_(diagnostics) {}
  [[nodiscard]] std::optional<Term> resolve(const Expression& expression, Type wanted) override;
  /// What an output column with this value inherits: its origin and its role as a time. The name is not set.
  [[nodiscard]] virtual Column lineage(const Expression& expression);

  /// The name in `a` or `t.a`; null for other expressions.
  [[nodiscard]] const Identifier* column_name(const Expression& expression) const;
  /// The column that `a`, `t.a` or `a.member` reads. Null if it is unknown, or only the events can tell.
  [[nodiscard]] const Column* known_column(const Expression& column) const;
  /// Whether resolve() accepts the column.
  [[nodiscard]] bool can_resolve(const Expression& column) const;
  /// Whether both mean the same value, with or without table qualifiers.
  [[nodiscard]] bool is_same(const Expression& a, const Expression& b) const;

 private:
  [[nodiscard]] std::size_t qualifiers(const Expression& column) const;
  struct Found {
    const Column* column = nullptr;
    bool is_ambiguous = false;
  };
  [[nodiscard]] Found find(const Expression& column) const;
  [[nodiscard]] bool is_of_input(const Expression& column) const;
  [[nodiscard]] Column input_column(const TableColumn& origin) const;
  [[nodiscard]] std::optional<TableColumn> implied_time(const Expression& expression) const;
  void report_unknown(const Expression& column);

  const Flow& flow_;
  Diagnostics& diagnostics_;
};

/// Whether two references can mean one column.
[[nodiscard]] inline bool is_same_name(const Identifier& a, const Identifier& b) {
  return a.refers_to(b.text) || b.refers_to(a.text);
}

/// The TableColumn of PROCTIME(), and that of `$rowtime`.
inline constexpr std::string_view arrival_column = "proctime", row_time_column = "$rowtime";

/// Whether the column keeps the `$rowtime` of a joined table.
[[nodiscard]] inline bool is_row_time(const Column& column) {
  return column.is_internal && column.name == row_time_column;
}

/// Whether a column with this origin is the event time of a table that has this time column.
[[nodiscard]] inline bool is_same_time(const TableColumn& origin, const TableColumn& time) {
  return origin.is_implied || (is_same_name(origin.name, time.name) && origin.format == time.format);
}

/// A time plus a signed number of nanoseconds.
[[nodiscard]] vpl::Expression shifted_time(vpl::Expression time, std::int64_t ns);

}  // namespace varpulis::sql
