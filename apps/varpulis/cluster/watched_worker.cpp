#include "apps/varpulis/cluster/watched_worker.h"

#include <unistd.h>

#include <csignal>

#include "cluster/calls.h"

namespace varpulis::app {

Result<void> ask_watcher(const Session& session, const cluster::RestartCall& call) {
  const pid_t parent = ::getppid();
  if (session.environment("VARPULIS_WATCHED_BY") != std::to_string(parent))
    return Error(ErrorCode::unsupported, "`varpulis cluster start` does not watch it, so it would not come back");
  if (!call.is_dry_run && ::kill(parent, SIGHUP) != 0)
    return Error(ErrorCode::io,
                 "`varpulis cluster start` cannot be sent a signal: " + std::generic_category().message(errno));
  return {};
}

}  // namespace varpulis::app
