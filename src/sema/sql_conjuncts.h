#pragma once
// The conjuncts of a translated SQL condition, for explanations.
#include "catalog/conjunct.h"
#include "vpl/ast.h"

namespace varpulis::sema {

struct Analysis;
struct Scope;

struct SqlConjunct {
  const vpl::Expression* whole = nullptr;
  /// As in catalog::Conjunct, or `between`. Empty: it is another predicate.
  std::string_view comparison = {};
  /// Of a comparison. Of another predicate, the value that it tests, if there is one.
  std::vector<const vpl::Expression*> operands = {};
};

/// Empty unless the expression is a condition of SQL.
[[nodiscard]] std::vector<SqlConjunct> sql_conjuncts(const vpl::Expression& condition);
/// Whether a translated SQL expression reads no column.
[[nodiscard]] bool is_sql_constant(const vpl::Expression& expression);
/// Lowers the conjunct; BETWEEN gives two with the same span.
void add_sql_conjunct(Analysis& analysis, Scope& scope, const SqlConjunct& conjunct, catalog::Conjuncts& to);

}  // namespace varpulis::sema
