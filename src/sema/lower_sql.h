#pragma once
#include "sema/lower_expression.h"

namespace varpulis::sema {

/// A call that src/sql generated. Its name is catalog::sql_prefix and an operation, a function or an aggregate.
[[nodiscard]] Typed lower_sql_call(Analysis& analysis, Scope& scope, const vpl::CallExpression& call, SourceSpan at);

}  // namespace varpulis::sema
