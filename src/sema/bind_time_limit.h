#pragma once
// `.within(expression)`: a time limit for each partial match.
#include "catalog/pattern.h"
#include "sema/lower_expression.h"

namespace varpulis::sema {

/// Whether the limit is meant to differ between partial matches. A variable alone has to be a constant.
[[nodiscard]] bool is_computed_limit(const Analysis& analysis, const vpl::Expression& limit);
/// The argument of a `.within` with such a limit, or null.
[[nodiscard]] const vpl::Expression* computed_limit_of(const Analysis& analysis, const vpl::Call& call);

/// Sets PatternDescription::computed_limit. `names`: the aliases and types of the steps. `conflict`: an operator of the
/// stream that needs one limit for all matches; empty: none.
void bind_time_limit(Analysis& analysis, const vpl::Expression& limit, const Table<Alias>& names,
                     std::string_view conflict, catalog::PatternDescription& pattern);

}  // namespace varpulis::sema
