#pragma once
#include <functional>
#include <memory>
#include <string>

#include "cluster/storage/stream.h"
#include "journal/object_store.h"

namespace varpulis::cluster {

/// Where the states lie that survive their machines. All of it outlives its users.
struct Storage {
  Stream& stream;
  /// The checkpoints of one state, for one thread.
  std::function<Result<std::unique_ptr<journal::ObjectStore>>(const std::string& state)> open_store;
  Scheduler& scheduler;
};

}  // namespace varpulis::cluster
