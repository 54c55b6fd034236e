#pragma once
#include "hosting/worker.h"
#include "tenancy/directory.h"

namespace varpulis::server {

/// Decorates a worker so that a pipeline and its source tasks act as one pipeline. Requests for other pipelines and
/// for a single task pass through, as do removal and state transfers. Both arguments outlive the result.
[[nodiscard]] std::unique_ptr<hosting::Worker> with_source_tasks(hosting::Worker& worker,
                                                                 const tenancy::Directory& directory);

}  // namespace varpulis::server
