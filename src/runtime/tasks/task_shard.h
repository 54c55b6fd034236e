#pragma once
#include <deque>
#include <memory>

#include "catalog/late_observer.h"
#include "runtime/tasks/region_runner.h"

namespace varpulis::runtime {

/// One task: a shard of every region. It stores only operator state; time and counters belong to the merging task.
class TaskShard final : private catalog::LateObserver, private StageObserver {
 public:
  TaskShard(std::shared_ptr<const plan::Plan> plan, const GraphOptions& options);

  [[nodiscard]] Result<std::string> handle(std::string_view bytes);
  [[nodiscard]] bool is_between_epochs() const { return task_ == nullptr; }
  [[nodiscard]] std::string snapshot() const;
  [[nodiscard]] Result<void> restore(std::string_view bytes);
  [[nodiscard]] std::uint64_t state_bytes() const;

 private:
  [[nodiscard]] Result<void> set_environment(TaskEnvironment environment);
  void begin_epoch(TaskRequest& request);
  [[nodiscard]] Result<void> run(TaskRequest request);
  [[nodiscard]] std::vector<OperatorState> save() const;
  [[nodiscard]] Result<void> load(const std::vector<OperatorState>& states);

  void late(std::string_view stream, const data::Rows& rows, std::size_t i, EventTime watermark) override;
  void stage_entered(std::string_view, const data::Rows&) override {}
  void operator_ran(std::string_view, std::string_view, std::size_t, std::size_t) override {}
  void stage_left(std::string_view stream, const data::Rows& rows) override;

  GraphState state_;
  plan::TaskSplit split_;
  std::deque<RegionRunner> regions_;
  WireNames known_;
  std::optional<TaskEnvironment> environment_;
  data::Epoch epoch_;
  std::unique_ptr<EpochTask> task_;  // null between epochs
  TaskReply reply_;
};

}  // namespace varpulis::runtime
