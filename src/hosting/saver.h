#pragma once
// What waits for the disk, while the program goes on.
#include <functional>
#include <future>
#include <vector>

#include "base/mutex.h"
#include "base/result.h"
#include "hosting/executor.h"

namespace varpulis::hosting {

/// Does the work of one program on threads that may wait, one piece after the other.
class Saver final : Executor::Task {
 public:
  /// `done` is called after each piece. Both outlive the saver.
  Saver(Executor& executor, Executor::Group& group, std::function<void()> done) : Task(group), executor_(executor), done_(std::move(done)) {}
  ~Saver() { executor_.remove(*this); }

  /// Any thread.
  [[nodiscard]] std::future<Result<void>> begin(std::function<Result<void>()> work);

 private:
  Next run() override;

  Executor& executor_;
  const std::function<void()> done_;
  Mutex mutex_;
  std::vector<std::packaged_task<Result<void>()>> waiting_ VARPULIS_GUARDED_BY(mutex_);
};

}  // namespace varpulis::hosting
