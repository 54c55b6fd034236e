#pragma once
// Pipelines whose input is already partitioned by their key, so that each task reads its own share without a shuffle.
#include <cstdint>
#include <memory>
#include <optional>

#include "base/result.h"
#include "plan/plan.h"

namespace varpulis::live {

/// Whether the sources declare `partitioned_by`. Errors: they do, but independent tasks would give wrong results.
[[nodiscard]] Result<bool> is_source_partitioned(const plan::Plan& plan);

/// The plan of one of `tasks` tasks. Without a task, that of the pipeline itself, which reads no source.
[[nodiscard]] std::shared_ptr<const plan::Plan> with_source_share(const plan::Plan& plan,
                                                                  std::optional<std::uint32_t> task,
                                                                  std::uint32_t tasks);

}  // namespace varpulis::live
