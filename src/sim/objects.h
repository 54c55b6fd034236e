#pragma once
// Object stores in memory: that of the checkpoints, which all machines reach, and the folder of a ledger.
#include "journal/object_store.h"
#include "sim/process.h"

namespace varpulis::sim {

struct Objects {
  std::map<std::string, std::string> bytes;  // by name
  std::string written_last;
};

/// `reach` comes before each use, and may wait. `objects` outlive the result.
[[nodiscard]] std::unique_ptr<journal::ObjectStore> store_over(World& world, Objects& objects,
                                                               std::function<Result<void>(bool writes)> reach);

}  // namespace varpulis::sim
