#pragma once
// The rows at one point of a query, and the resolution of column names there.
#include "sql/relation.h"

namespace varpulis::sql {

struct Flow {
  Relation relation;
  Identifier alias = {};
  /// The index of the stream that reads the table, until a window, a clause or a sort delays the rows.
  std::optional<std::size_t> table_stream = {};
  std::optional<Identifier> time_column = {};  // of the table, while it is the time of the rows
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
  /// Ignores table qualifiers.
  [[nodiscard]] bool is_same(const Expression& a, const Expression& b) const;

 private:
  [[nodiscard]] std::size_t qualifiers(const Expression& column) const;
  [[nodiscard]] const Column* find(const Identifier& name);
  [[nodiscard]] Column input_column(const Identifier& name) const;
  void report_unknown(const Identifier& name, bool may_be_table);

  const Flow& flow_;
  Diagnostics& diagnostics_;
};

/// Whether two references can mean one column.
[[nodiscard]] inline bool is_same_name(const Identifier& a, const Identifier& b) {
  return a.refers_to(b.text) || b.refers_to(a.text);
}

/// A time plus a signed number of nanoseconds.
[[nodiscard]] vpl::Expression shifted_time(vpl::Expression time, std::int64_t ns);

}  // namespace varpulis::sql
