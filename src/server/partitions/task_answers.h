#pragma once
// Combines what the source tasks of a pipeline report. `total` starts as the answer of the pipeline itself, which has
// the streams and sinks of the program but no input.
#include "hosting/calls.h"
#include "tenancy/records.h"

namespace varpulis::server {

/// The pipeline is as healthy as its least healthy task. Messages are prefixed with `name`.
void add_task_status(hosting::Status& total, const hosting::Status& task, std::string_view name);

/// Removes what the pipeline must not report of a task with hashed input, or of a reader.
void omit_internal_status(hosting::Status& status, bool is_reader);
/// `parts`: of the pipeline, its tasks and its readers, in this order.
[[nodiscard]] hosting::Numbers total_numbers(const tenancy::Program& pipeline, std::vector<hosting::Numbers> parts);
/// Drops the oldest events beyond the limits of the stretch.
void keep_latest(live::RecentEvents& events, const live::Stretch& stretch);

void add_task_answer(hosting::Recovery& total, const hosting::Recovery& task);
/// Also appends to `total.engine.tasks`.
void add_task_answer(hosting::Numbers& total, const hosting::Numbers& task);
void add_task_answer(hosting::Recent& total, const hosting::Recent& task);
void add_task_answer(hosting::Sample& total, const hosting::Sample& task);
/// Interleaves by event time, and keeps the order within each task.
void add_task_answer(live::RecentEvents& total, const live::RecentEvents& task);
void add_task_answer(std::vector<hosting::CheckpointFile>& total, const std::vector<hosting::CheckpointFile>& task);
void add_task_answer(letters::Letters::Page& total, const letters::Letters::Page& task);
void add_task_answer(letters::Replayed& total, const letters::Replayed& task);
inline void add_task_answer(std::uint64_t& total, std::uint64_t task) { total += task; }

}  // namespace varpulis::server
