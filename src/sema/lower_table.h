#pragma once
// Lookups in tables: `T[key]`, `T[key].field`, `key in T`.
#include "sema/lower_expression.h"

namespace varpulis::sema {

/// The table that a bare name means, unless a local or a known field hides it. Null: none.
[[nodiscard]] const TableSymbol* table_meant(const Analysis& analysis, const Scope& scope, std::string_view name);

/// Nothing if the expression is no lookup.
[[nodiscard]] std::optional<Typed> lower_table_lookup(Analysis& analysis, Scope& scope,
                                                      const vpl::Expression& expression);

/// Notes the lookups that the functions in `call` make.
void note_lookups_of_call(Analysis& analysis, const Scope& scope, const catalog::BoundExpression& call, SourceSpan at);

}  // namespace varpulis::sema
