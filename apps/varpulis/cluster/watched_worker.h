#pragma once
// A worker whose parent is `varpulis cluster start`.
#include "apps/varpulis/cli/session.h"
#include "cluster/calls.h"

namespace varpulis::app {

/// Asks that parent to start all processes of the machine anew. Errors: `unsupported`, there is none.
[[nodiscard]] Result<void> ask_watcher(const Session& session, const cluster::RestartCall& call);

}  // namespace varpulis::app
