#pragma once
// Reconstructs the text that earlier releases printed for a compile error, which users' `.vpl.test` files quote.
#include <set>
#include <string>

#include "base/diagnostic.h"

namespace varpulis::scenario {

/// `[CODE] message hint` in the current wording and in the released ones, each with the same names and values.
[[nodiscard]] std::set<std::string> error_wordings(const Diagnostic& error);

}  // namespace varpulis::scenario
