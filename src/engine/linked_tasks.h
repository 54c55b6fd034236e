#pragma once
#include <memory>

#include "engine/partition_task.h"
#include "runtime/tasks/task_set.h"

namespace varpulis::engine {

/// Starts `count` tasks through `linker`, or on the calling thread if it is null. Null: the program cannot be
/// partitioned.
[[nodiscard]] std::unique_ptr<runtime::TaskSet> link_tasks(const std::shared_ptr<const plan::Plan>& plan,
                                                           const runtime::GraphOptions& options, std::uint32_t count,
                                                           TaskLinker* linker);

}  // namespace varpulis::engine
