#pragma once
#include <vector>

#include "mutate/mutation.h"

namespace varpulis::mutate {

/// All mutations of the texts that have tests, the likeliest mistakes first, then in the order of the texts. Some of
/// them give programs that do not compile.
[[nodiscard]] std::vector<Mutation> mutations_of(const coverage::Suite& suite);

}  // namespace varpulis::mutate
