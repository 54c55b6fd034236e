#include "hosting/saver.h"

namespace varpulis::hosting {

std::future<Result<void>> Saver::begin(std::function<Result<void>()> work) {
  std::packaged_task<Result<void>()> task(std::move(work));
  std::future<Result<void>> result = task.get_future();
  {
    const MutexLock lock(mutex_);
    waiting_.push_back(std::move(task));
  }
  executor_.wake(*this);
  return result;
}

Executor::Task::Next Saver::run() {
  std::vector<std::packaged_task<Result<void>()>> tasks;
  {
    const MutexLock lock(mutex_);
    tasks = std::exchange(waiting_, {});
  }
  for (std::packaged_task<Result<void>()>& task : tasks) task();
  if (!tasks.empty()) done_();
  return {};
}

}  // namespace varpulis::hosting
