#pragma once
#include <set>
#include <string>

#include "vpl/ast.h"

namespace varpulis::sema {

/// The bare names in the arguments of a call: fields, variables, aliases and functions, but no members. Branches of
/// `.fork` are included.
[[nodiscard]] std::set<std::string> mentioned_names(const vpl::Call& call);

}  // namespace varpulis::sema
