#pragma once
// Rewrites the calls of other dialects to the functions of signatures.h.
#include "sql/expression_syntax.h"

namespace varpulis::sql {

/// Ends the name of LAG or LEAD where no OVER follows.
inline constexpr std::string_view without_over = " without OVER";

/// Unchanged if there is no rule for its name and arguments. No operand is duplicated.
[[nodiscard]] Expression in_standard_form(Expression call);
/// The same for the functions that are only valid in MEASURES and DEFINE, at any depth.
void standardize_match_functions(Expression& expression);

}  // namespace varpulis::sql
