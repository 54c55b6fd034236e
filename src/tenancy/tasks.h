#pragma once
// The records of the tasks of a partitioned pipeline, which change in the same transaction as the pipeline.
//
// A source task, independent task or reader has its own state, so it is a stored Program that lists omit. A shuffle
// task stores nothing: its Program is derived in memory, and only its Placement is stored.
#include "tenancy/contents.h"

namespace varpulis::tenancy {

/// Errors: `invalid_argument`.
[[nodiscard]] Result<void> check_partition_counts(const Partitioning& partitioning);
/// Whether the two differ at most in their numbers of workers.
[[nodiscard]] bool has_same_tasks(Partitioning one, const Partitioning& other);
/// Fails if the change would separate keys from the state of their tasks. Errors: `invalid_argument`.
[[nodiscard]] Result<void> check_partitioning_change(const Program& pipeline, const Partitioning& next);
/// A restored task must belong to a pipeline of the same tenant that is present or arriving.
[[nodiscard]] Result<void> check_source_task(const Program& task, const Contents& now);

/// Partitioning::workers, for messages.
[[nodiscard]] inline std::string workers_text(std::uint32_t workers) {
  return workers == 0 ? "all" : std::to_string(workers);
}
[[nodiscard]] std::uint32_t shuffle_task_count(const Program& pipeline);
/// `number` is 0 for a shuffle task.
[[nodiscard]] std::shared_ptr<const Program> task_record(const Program& pipeline, std::uint32_t index,
                                                         std::uint32_t number);
/// Ordered by index.
[[nodiscard]] std::vector<std::shared_ptr<const Program>> tasks_in(const Table<Program>& table,
                                                                   std::string_view pipeline);

// These append to `changes`.

/// Adds and removes placements so that each shuffle task has one. `own` is the placement of the pipeline.
void place_shuffle_tasks(const Program& pipeline, const Placement& own, const Contents& now,
                         std::vector<Change>& changes);
void update_tasks(const Program& pipeline, const Contents& now, std::vector<Change>& changes);
void remove_tasks(const Program& pipeline, const Contents& now, std::vector<Change>& changes);

}  // namespace varpulis::tenancy
