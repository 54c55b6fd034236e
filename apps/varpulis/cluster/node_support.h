#pragma once
#include "base/result.h"
#include "os/platform.h"

namespace varpulis::app {

/// Whether this system can run a coordinator or a worker.
inline Result<void> check_node_support() {
  if (os::platform.runs_cluster_nodes) return {};
  return Error(ErrorCode::unsupported,
               "cluster nodes are not supported on Windows. Hint: run a single `varpulis server` here, or run the "
               "nodes on Linux and manage them from here");
}

}  // namespace varpulis::app
