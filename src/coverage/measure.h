#pragma once
#include <functional>

#include "coverage/coverage.h"

namespace varpulis::coverage {

/// Runs each test once with probes, and once more for each NOT, time limit and key that no test before it has reached and
/// to whose stream it gives events. `goes_on` is asked before each run; after a no the result is incomplete.
[[nodiscard]] Coverage measure(const Suite& suite, const std::function<bool()>& goes_on);

}  // namespace varpulis::coverage
