#include "cluster/tasks/task_client.h"

#include "cluster/coordinator/view.h"
#include "cluster/tasks/placed_task.h"

namespace varpulis::cluster {
namespace {

constexpr std::int64_t task_poll_interval = 500 * ns_per_ms;

class PlacedTaskGroup final : public hosting::TaskGroup {
 public:
  PlacedTaskGroup(TaskClient& client, const hosting::Assignment& pipeline)
      : client_(client),
        pipeline_(pipeline.id),
        definition_{.release = client.parts().release,
                    .tenant = pipeline.owner,
                    .name = pipeline.name,
                    .source = pipeline.source},
        responded_(client.parts().scheduler.signal()) {}

  std::unique_ptr<engine::TaskLink> link(engine::TaskSpec spec) override {
    return std::make_unique<Member>(*this, std::move(spec));
  }

  hosting::TaskHealth check() override {
    poll();
    hosting::TaskHealth health{.next_check = client_.parts().scheduler.now() + task_poll_interval};
    for (PlacedTask* const task : tasks_) task->report_to(health);
    return health;
  }

  live::CapturedTasks capture() override {
    for (PlacedTask* const task : tasks_) task->set_capturing(true);
    for (poll(); !std::ranges::all_of(tasks_, &PlacedTask::is_captured); poll()) responded_->wait(task_poll_interval);
    live::CapturedTasks captured;
    std::vector<PlacedTask*> remote;
    for (PlacedTask* const task : tasks_) {
      task->set_capturing(false);
      if (live::CapturedTasks::Fetch fetch = task->remote_snapshot()) {
        captured.remote.push_back(std::move(fetch));
        remote.push_back(task);
      }
    }
    captured.detach = [remote, pool = client_.parts().pool](std::vector<std::string> snapshots) {
      if (pool != nullptr) pool->detach();
      for (std::size_t i = 0; i < remote.size(); ++i) remote[i]->detach(std::move(snapshots[i]));
    };
    return captured;
  }

 private:
  class Member final : public engine::TaskLink {
   public:
    Member(PlacedTaskGroup& group, engine::TaskSpec spec)
        : group_(group), task_(group.client_, group.pipeline_, group.definition_, std::move(spec), group.responded_) {
      group_.tasks_.push_back(&task_);
    }
    ~Member() override { std::erase(group_.tasks_, &task_); }
    Member(const Member&) = delete;
    Member& operator=(const Member&) = delete;

    void send(std::string request) override { task_.send(std::move(request)); }
    Result<std::string> receive() override {
      for (;;) {
        if (std::optional<Result<std::string>> reply = task_.take_reply()) return std::move(*reply);
        group_.responded_->wait(task_poll_interval);
        // All tasks make progress, so that their timeouts and replays overlap.
        group_.poll();
      }
    }

   private:
    PlacedTaskGroup& group_;
    PlacedTask task_;
  };

  void poll() {
    for (PlacedTask* const task : tasks_) task->poll();
  }

  TaskClient& client_;
  const std::string pipeline_;
  const TaskDefinition definition_;
  const std::shared_ptr<Signal> responded_;
  std::vector<PlacedTask*> tasks_;
};

}  // namespace

std::optional<TaskAddress> task_address(const std::optional<Located>& located) {
  const MachineView* const worker = located ? located->owner() : nullptr;
  if (worker == nullptr || worker->is_silent || worker->endpoint.url.empty()) return std::nullopt;
  return TaskAddress{.worker = worker->id(), .endpoint = worker->endpoint};
}

std::shared_ptr<hosting::TaskGroup> TaskClient::group_for(const hosting::Assignment& pipeline) {
  return std::make_shared<PlacedTaskGroup>(*this, pipeline);
}

}  // namespace varpulis::cluster
