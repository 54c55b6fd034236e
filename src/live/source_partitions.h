#pragma once
// How tasks with their own state get their input: from partitions of the sources, or divided by key.
#include <cstdint>
#include <memory>
#include <optional>

#include "base/result.h"
#include "plan/plan.h"

namespace varpulis::live {

/// Whether the sources declare `partitioned_by`. Errors: they do, but independent tasks would give wrong results.
[[nodiscard]] Result<bool> is_source_partitioned(const plan::Plan& plan);

struct IndependentInput {
  bool is_hashed = false;     // as in tenancy::Partitioning
  std::uint32_t readers = 0;  // for a new pipeline; a later version only has to pass check_readers()
};
/// Errors: the program cannot run as independent tasks.
[[nodiscard]] Result<IndependentInput> independent_input(const plan::Plan& plan, std::uint32_t tasks);
/// Whether this version can run in a hashed pipeline that was deployed with so many readers.
[[nodiscard]] Result<void> check_readers(const plan::Plan& plan, std::uint32_t readers);

/// The plan of one of `tasks` tasks. Without a task, that of the pipeline itself, which reads no source.
[[nodiscard]] std::shared_ptr<const plan::Plan> with_source_share(const plan::Plan& plan,
                                                                  std::optional<std::uint32_t> task,
                                                                  std::uint32_t tasks);

}  // namespace varpulis::live
