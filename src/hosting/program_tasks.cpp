// The health of the tasks of a partitioned pipeline.
#include "hosting/program.h"

namespace varpulis::hosting {

Program::Next Program::check_tasks(Next due) {
  if (!tasks_ && meter_.measured().displaced_tasks == 0) return due;
  const TaskHealth health = tasks_ && state_ != State::stopped ? tasks_->check() : TaskHealth();
  meter_.add_task_fallbacks(health.new_fallbacks);
  meter_.set_displaced_tasks(health.displaced);
  // Outside an epoch, a task can be lost in a placement change or while the state is measured.
  if (state_ != State::stopped && instance_->has_state()) {
    if (const Result<void> intact = health.failure ? *health.failure : instance_->engine().check(); !intact) {
      fail(intact.error());
      return Next(Task::at_once);
    }
  }
  const MutexLock lock(mutex_);
  degradation_ = health.cause;
  return health.next_check ? Next(std::min(*health.next_check, due.value_or(INT64_MAX))) : due;
}

Cause Program::degradation() const {
  const MutexLock lock(mutex_);
  return degradation_;
}

}  // namespace varpulis::hosting
