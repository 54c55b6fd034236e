#pragma once
// Column evaluation only marks the rows for which a catalog::Remark may be due. The machine then evaluates those rows exactly.
#include "expr/node.h"

namespace varpulis::expr {

/// Marks the rows in which `value`, the result of `part`, is missing for another reason than a missing field.
void suspect_hidden_errors(const Scope& scope, const ExpressionPtr& part, const Datum& value);
/// Marks the rows in which catalog::misorders_numbers() holds for the operands of `<` or its relatives.
void suspect_numbers_as_text(const Scope& scope, const Datum& left, const Datum& right);

}  // namespace varpulis::expr
