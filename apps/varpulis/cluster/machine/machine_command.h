#pragma once
// `varpulis cluster init`, `join`, `start`, `token` and `rotate`.
#include "apps/varpulis/cli/session.h"

namespace varpulis::app {

/// `own`, and the options of these actions.
[[nodiscard]] std::vector<Option> with_machine_options(std::vector<Option> own);
/// Gives the exit code; none: it is another action, and has none of their options.
[[nodiscard]] std::optional<int> run_machine_action(const Invocation& invocation, Session& session);

}  // namespace varpulis::app
