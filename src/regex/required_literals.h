#pragma once
#include "regex/literal_search.h"

namespace varpulis::regex {

/// An ASCII string that the regular expression matches contains a literal of every set, if case is ignored.
/// Empty: nothing is known, or the expression is invalid.
[[nodiscard]] std::vector<Literals> required_literals(std::string_view pattern);

}  // namespace varpulis::regex
