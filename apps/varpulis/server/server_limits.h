#pragma once
// How much of the machine a server takes: what its options say, and what follows from the machine where they do not.
#include <vector>

#include "apps/varpulis/cli/command_line.h"
#include "apps/varpulis/cli/command_table.h"
#include "hosting/memory_budget.h"
#include "server/connection_shares.h"

namespace varpulis::app {

[[nodiscard]] std::vector<Option> limit_options();

[[nodiscard]] hosting::MemoryLimits memory_limits_of(const Invocation& invocation);
/// Lets the process open as many files as the system allows. Errors: that is too few for --max-connections.
[[nodiscard]] Result<server::ConnectionShares::Limits> connection_limits_of(const Invocation& invocation);

}  // namespace varpulis::app
