#pragma once
// The condition that selects the events of a question.
#include "whynot/setting.h"

namespace varpulis::whynot {

/// Null for an empty text. With `allows_sql`, what is no VPL expression is read as SQL.
[[nodiscard]] Result<catalog::ExpressionPtr> bind_where(const Case& of, const engine::Compilation& program,
                                                        const std::string& where, bool allows_sql);

}  // namespace varpulis::whynot
