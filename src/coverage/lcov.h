#pragma once
#include <string>

#include "coverage/coverage.h"

namespace varpulis::coverage {

/// A tracefile as geninfo(1) of LCOV describes it. Each point is a branch; a line is reached if one of its points is.
/// Counts are 0 and 1.
[[nodiscard]] std::string lcov_text(const Coverage& coverage, const Suite& suite);

}  // namespace varpulis::coverage
