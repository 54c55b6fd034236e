#include "engine/partition_task.h"

#include <algorithm>

#include "engine/task_settings.h"
#include "plan/time_marks.h"
#include "runtime/tasks/task_shard.h"

namespace varpulis::engine {

struct PartitionTask::Implementation {
  Implementation(std::shared_ptr<const plan::Plan> plan, const runtime::GraphOptions& options)
      : shard(std::move(plan), options) {}
  runtime::TaskShard shard;
};

PartitionTask::PartitionTask(std::unique_ptr<Implementation> implementation)
    : implementation_(std::move(implementation)) {}

PartitionTask::~PartitionTask() = default;

Result<std::unique_ptr<PartitionTask>> PartitionTask::open(const TaskSpec& spec, std::string_view snapshot) {
  VARPULIS_TRY(TaskSettings settings, parse_task_settings(*spec.plan, spec.settings));
  settings.options.task_count = std::max<std::uint32_t>(spec.count, 1);
  auto marked = std::make_shared<plan::Plan>(*spec.plan);
  plan::add_time_marks(*marked, settings.time_marked_types);
  auto implementation = std::make_unique<Implementation>(std::move(marked), settings.options);
  if (!snapshot.empty()) VARPULIS_CHECK(implementation->shard.restore(snapshot));
  return std::unique_ptr<PartitionTask>(new PartitionTask(std::move(implementation)));
}

Result<std::string> PartitionTask::handle(std::string_view request) { return implementation_->shard.handle(request); }

bool PartitionTask::can_snapshot() const { return implementation_->shard.is_between_epochs(); }

std::string PartitionTask::snapshot() const { return implementation_->shard.snapshot(); }

std::uint64_t PartitionTask::state_bytes() const { return implementation_->shard.state_bytes(); }

}  // namespace varpulis::engine
