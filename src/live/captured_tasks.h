#pragma once
#include <functional>
#include <string>
#include <vector>

#include "base/result.h"

namespace varpulis::live {

/// What a snapshot process needs to save the tasks of a partitioned pipeline, whose threads and connections it lacks.
struct CapturedTasks {
  /// Waits for a task's snapshot, on any thread. It calls `check` meanwhile, and ends with its error.
  using Fetch = std::function<Result<std::string>(const std::function<Result<void>()>& check)>;

  std::vector<Fetch> remote = {};
  /// In the snapshot process, with the results of `remote`: makes the engine's links answer on the calling thread.
  std::function<void(std::vector<std::string> snapshots)> detach = nullptr;
};

}  // namespace varpulis::live
