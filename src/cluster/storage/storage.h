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
  /// Null: one stream serves all numbers, as in the simulator.
  std::function<const Storage&(std::uint32_t number)> open_task_stream = nullptr;

  /// The storage for a tenancy::Placement::journal_stream. Not on the network thread.
  [[nodiscard]] const Storage& with_stream(std::uint32_t number) const {
    return number == 0 || !open_task_stream ? *this : open_task_stream(number);
  }
};

}  // namespace varpulis::cluster
