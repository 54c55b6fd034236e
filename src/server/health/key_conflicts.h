#pragma once
// Finds a wrong `partitioned_by` declaration in the key samples of a pipeline's tasks.
#include "hosting/worker_values.h"

namespace varpulis::server {

/// One cause for each sample in which two tasks share a key. `pipeline` is its name.
[[nodiscard]] std::vector<hosting::Cause> key_conflicts(const std::string& pipeline,
                                                        std::span<const hosting::Numbers> tasks);

}  // namespace varpulis::server
