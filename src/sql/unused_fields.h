#pragma once
// Keeps the columns that no later step reads out of the state of joins, tables and ranks.
#include <span>

#include "vpl/ast.h"

namespace varpulis::sql {

/// Removes them from the `.select` calls that precede these operators.
void remove_unused_fields(std::span<vpl::StreamDeclaration> streams);

}  // namespace varpulis::sql
