#pragma once
// From a folder, a token and options to a machine that runs.
#include "apps/varpulis/cli/session.h"

namespace varpulis::app {

/// `init`, `join` or `start`, until it is interrupted.
[[nodiscard]] Result<void> run_machine(const Invocation& invocation, Session& session);
/// `token` or `rotate`.
[[nodiscard]] Result<void> run_security_action(const Invocation& invocation, Session& session);

}  // namespace varpulis::app
