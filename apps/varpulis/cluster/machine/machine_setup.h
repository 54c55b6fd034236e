#pragma once
// From a folder, a token and options to a machine that runs.
#include "apps/varpulis/cli/session.h"

namespace varpulis::app {

/// `init`, `join` or `start`, until it is interrupted.
[[nodiscard]] Result<void> run_machine(const Invocation& invocation, Session& session);
[[nodiscard]] Result<void> print_token(const Invocation& invocation, Session& session);

}  // namespace varpulis::app
