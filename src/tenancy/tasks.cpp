#include "tenancy/tasks.h"

#include <charconv>

namespace varpulis::tenancy {
namespace {

void remove_shuffle_placements(const Program& pipeline, std::uint32_t first, const Contents& now,
                               std::vector<Change>& changes) {
  for (const auto& each : now.placements.beginning_with(pipeline.id + "#")) {
    if (each->is_stateless() && task_index(each->program) >= first) changes.emplace_back(Removed<Placement>{each->id});
  }
}

Result<void> check_worker_counts(const Partitioning& partitioning) {
  const std::uint32_t workers = partitioning.workers, low = partitioning.workers_min, high = partitioning.workers_max;
  if (low == 0 && high == 0) return {};
  if (low < 1 || low >= high)
    return Error(ErrorCode::invalid_argument, fmt::format("invalid bounds for automatic scaling: {} to {} workers. "
                                                          "Hint: use a minimum of at least 1 and a greater maximum",
                                                          low, high));
  if (workers < low || workers > high)
    return Error(
        ErrorCode::invalid_argument,
        fmt::format("{} workers are outside the bounds for automatic scaling. Hint: use {} to {}", workers, low, high));
  return {};
}

std::string name_of_task(const Program& pipeline, std::uint32_t index) {
  const std::uint32_t count = pipeline.partitioning.count;
  return index < count ? fmt::format("{}#{}", pipeline.name, index)
                       : fmt::format("{}#reader{}", pipeline.name, index - count);
}

}  // namespace

std::optional<std::uint32_t> task_index(std::string_view id) {
  if (!is_task(id)) return std::nullopt;
  const std::string_view digits = id.substr(pipeline_of(id).size() + 1);
  std::uint32_t index = 0;
  std::from_chars(digits.data(), digits.data() + digits.size(), index);
  return std::to_string(index) == digits ? std::optional(index) : std::nullopt;
}

Result<void> check_partition_counts(const Partitioning& partitioning) {
  const std::uint32_t count = partitioning.count, low = partitioning.count_min, high = partitioning.count_max;
  if (count < 1 || count > partitions_max)
    return Error(ErrorCode::invalid_argument,
                 fmt::format("invalid number of partitions: {}. Hint: use 1 to {}", count, partitions_max));
  if (partitioning.readers > partitions_max)
    return Error(ErrorCode::invalid_argument,
                 fmt::format("the pipeline has {} readers, but the limit is {}. Hint: deploy the program again",
                             partitioning.readers, partitions_max));
  VARPULIS_CHECK(check_worker_counts(partitioning));
  if (low == 0 && high == 0) return {};
  if (low < 1 || low >= high || high > partitions_max)
    return Error(ErrorCode::invalid_argument,
                 fmt::format("invalid bounds for automatic scaling: {} to {} partitions. Hint: use a minimum of at "
                             "least 1 and a greater maximum of at most {}",
                             low, high, partitions_max));
  if (count < low || count > high)
    return Error(ErrorCode::invalid_argument,
                 fmt::format("{} partitions are outside the bounds for automatic scaling. Hint: use {} to {}", count,
                             low, high));
  return {};
}

bool has_same_tasks(Partitioning one, const Partitioning& other) {
  one.workers = other.workers;
  one.workers_min = other.workers_min;
  one.workers_max = other.workers_max;
  return one == other;
}

Result<void> check_partitioning_change(const Program& pipeline, const Partitioning& next) {
  const Partitioning& current = pipeline.partitioning;
  if (has_same_tasks(current, next) || (!current.has_stateful_tasks && !next.has_stateful_tasks)) return {};
  if (current.is_independent)
    return Error(
        ErrorCode::invalid_argument,
        fmt::format(
            "cannot change the partitioning of {}: in independent mode, the key and the number of tasks ({}) are fixed "
            "at deployment. Hint: use --workers to move the tasks to more or fewer workers, or deploy a new pipeline",
            pipeline.name, current.count));
  return Error(ErrorCode::invalid_argument,
               fmt::format("cannot change the source partitioning of {}: with `partitioned_by`, the key and the "
                           "number of tasks are fixed at deployment. Hint: deploy a new pipeline with the "
                           "--partitions and `partitioned_by` that you need, then remove this one",
                           pipeline.name));
}

Result<void> check_source_task(const Program& task, const Contents& now) {
  const std::shared_ptr<const Program> pipeline = now.program_with_state(pipeline_of(task.id));
  if (pipeline && pipeline->tenant == task.tenant && has_same_tasks(pipeline->partitioning, task.partitioning) &&
      task_index(task.id).value_or(UINT32_MAX) < task.partitioning.stateful_tasks())
    return {};
  return Error(ErrorCode::invalid_argument,
               fmt::format("task {} does not belong to a partitioned pipeline on this server. Hint: a task cannot be "
                           "restored alone, so name its pipeline, without the `#` suffix",
                           task.name));
}

std::uint32_t shuffle_task_count(const Program& pipeline) {
  const Partitioning& partitioning = pipeline.partitioning;
  return partitioning.count > 1 && !partitioning.has_stateful_tasks ? std::min(partitioning.count, partitions_max) : 0;
}

std::shared_ptr<const Program> task_record(const Program& pipeline, std::uint32_t index, std::uint32_t number) {
  return std::make_shared<const Program>(Program{.id = fmt::format("{}#{}", pipeline.id, index),
                                                 .tenant = pipeline.tenant,
                                                 .name = name_of_task(pipeline, index),
                                                 .source = number == 0 ? std::string() : pipeline.source,
                                                 .created_at = pipeline.created_at,
                                                 .changed_at = pipeline.changed_at,
                                                 .number = number,
                                                 .is_stopped = pipeline.is_stopped,
                                                 .reason = {},
                                                 .partitioning = pipeline.partitioning});
}

std::vector<std::shared_ptr<const Program>> tasks_in(const Table<Program>& table, std::string_view pipeline) {
  std::vector<std::shared_ptr<const Program>> tasks = table.beginning_with(fmt::format("{}#", pipeline));
  std::ranges::sort(tasks, {}, [](const auto& each) { return task_index(each->id).value_or(0); });
  return tasks;
}

void place_shuffle_tasks(const Program& pipeline, const Placement& own, const Contents& now,
                         std::vector<Change>& changes) {
  const std::uint32_t count = shuffle_task_count(pipeline);
  remove_shuffle_placements(pipeline, count, now, changes);
  // The tasks of an arriving pipeline do not exist yet.
  if (!now.programs.find(pipeline.id)) return;
  for (std::uint32_t i = 0; i < count; ++i) {
    const std::string task = task_record(pipeline, i, 0)->id, id = placement_id(task, 0);
    if (now.placements.find(id)) continue;
    changes.emplace_back(std::make_shared<const Placement>(Placement{.id = id,
                                                                     .created_at = own.created_at,
                                                                     .program = task,
                                                                     .owner = own.owner,
                                                                     .turn = own.turn,
                                                                     .affinity = own.affinity}));
  }
}

void update_tasks(const Program& pipeline, const Contents& now, std::vector<Change>& changes) {
  for (const auto& task : tasks_in(now.programs, pipeline.id))
    changes.emplace_back(task_record(pipeline, task_index(task->id).value_or(0), task->number));
  if (const auto own = now.placements.find(placement_id(pipeline.id, pipeline.number)))
    place_shuffle_tasks(pipeline, *own, now, changes);
}

void remove_tasks(const Program& pipeline, const Contents& now, std::vector<Change>& changes) {
  for (const auto& task : tasks_in(now.programs, pipeline.id)) changes.emplace_back(Removed<Program>{task->id});
  remove_shuffle_placements(pipeline, 0, now, changes);
}

}  // namespace varpulis::tenancy
