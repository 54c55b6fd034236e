#pragma once
// The health of a tenant or cluster, for the status commands.
#include <string>

#include "data/value.h"

namespace varpulis::app {

/// The `level` of a response, and a line for each of its `issues`.
[[nodiscard]] std::string health_text(std::string_view heading, const data::Map& response);
/// False also for the response of an earlier release, which has no level.
[[nodiscard]] bool passes_health_check(const data::Map& response);

}  // namespace varpulis::app
