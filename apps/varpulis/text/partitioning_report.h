#pragma once
#include <string>

#include "engine/compile.h"

namespace varpulis::app {

/// The output of `check --partitioning`. Requires a compilation with a plan.
[[nodiscard]] std::string partitioning_report(const engine::Compilation& compilation);

}  // namespace varpulis::app
