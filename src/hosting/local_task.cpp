#include "hosting/local_task.h"

#include "hosting/crash_watch.h"

namespace varpulis::hosting {
namespace {

class LocalTaskGroup final : public TaskGroup {
 public:
  LocalTaskGroup(TaskPool& pool, std::string tenant) : pool_(pool), tenant_(std::move(tenant)) {}

  std::unique_ptr<engine::TaskLink> link(engine::TaskSpec spec) override {
    return std::make_unique<LocalTask>(engine::PartitionTask::open(spec, {}), &pool_, tenant_);
  }
  TaskHealth check() override { return {}; }
  live::CapturedTasks capture() override {
    return {.detach = [this](const std::vector<std::string>& /*snapshots*/) { pool_.detach(); }};
  }

 private:
  TaskPool& pool_;
  const std::string tenant_;
};

}  // namespace

void TaskPool::run(std::string_view tenant, std::function<void()> work) {
  std::call_once(started_, [this] { queue_.emplace(threads_ + 1); });
  queue_->add(tenant, std::move(work));
}

LocalTask::~LocalTask() {
  MutexLock lock(mutex_);
  requests_.clear();
  replied_.wait(lock, [this]() VARPULIS_REQUIRES(mutex_) { return !is_running_; });
}

void LocalTask::send(std::string request) {
  {
    const MutexLock lock(mutex_);
    requests_.push_back(std::move(request));
    if (std::exchange(is_running_, true)) return;
  }
  if (pool_ == nullptr || pool_->is_detached()) return handle_requests();
  pool_->run(tenant_, [this, note = &RunningHere::current()] {
    const RunningHere running(*note);
    handle_requests();
  });
}

void LocalTask::handle_requests() {
  MutexLock lock(mutex_);
  while (!requests_.empty()) {
    const std::string request = std::move(requests_.front());
    requests_.pop_front();
    lock.unlock();
    Result<std::string> reply = task_ ? (*task_)->handle(request) : task_.error();
    if (!reply) task_ = reply.error();
    lock.lock();
    replies_.push_back(std::move(reply));
    if (!requests_.empty()) replied_.notify_one();
  }
  is_running_ = false;
  replied_.notify_one();
}

Result<std::string> LocalTask::receive() {
  MutexLock lock(mutex_);
  replied_.wait(lock, [this]() VARPULIS_REQUIRES(mutex_) { return !replies_.empty(); });
  Result<std::string> reply = std::move(replies_.front());
  replies_.pop_front();
  return reply;
}

std::optional<std::string> LocalTask::snapshot() {
  const MutexLock lock(mutex_);
  if (is_running_ || !replies_.empty() || !task_ || !(*task_)->can_snapshot()) return std::nullopt;
  return (*task_)->snapshot();
}

std::shared_ptr<TaskGroup> local_task_group(TaskPool& pool, std::string tenant) {
  return std::make_shared<LocalTaskGroup>(pool, std::move(tenant));
}

}  // namespace varpulis::hosting
