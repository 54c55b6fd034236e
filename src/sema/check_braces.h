#pragma once
#include "sema/lower_expression.h"

namespace varpulis::sema {

/// Warns of a field whose value is a plain text such as `"hot {machine}"`, which was probably meant as `f"hot {machine}"`.
void check_braces(Analysis& analysis, const Scope& scope, const vpl::Expression& value);

}  // namespace varpulis::sema
