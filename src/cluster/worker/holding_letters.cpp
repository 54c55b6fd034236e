// Access to dead letters. A worker serves those of a replicated pipeline only while it owns the journal, so it also takes
// over the journal of a paused pipeline.
#include "cluster/worker/holding.h"

namespace varpulis::cluster {

bool Holding::serves_letters() const {
  const MutexLock lock(mutex_);
  return task_ && !task_->comes_from && !is_handed_over_ && (has_letters_ || !task_->is_replicated);
}

void Holding::open_letters(const Task& task) {
  if (!task.is_replicated) return;
  if (!is_running_) parts_.runner.open_letters(assignment_of(task));
  is_with_runner_ = true;
  const MutexLock lock(mutex_);
  has_letters_ = true;
}

bool Holding::hold_paused(const Task& task) {
  if (std::exchange(is_held_paused_, true)) return false;
  Result<void> owned = std::exchange(is_used_, true) ? Result<void>() : fetch_state(task);
  if (owned)
    owned = journal() ? journal()->check()
                      : Error(ErrorCode::unavailable,
                              "the pipeline's journal is not open. Hint: retry when the pipeline has started");
  if (owned) open_letters(task);
  // Another generation cannot repair a damaged state. Resuming the pipeline reports the error.
  if (owned || owned.error().code() == ErrorCode::invalid_data || owned.error().code() == ErrorCode::version_mismatch)
    note([](TaskReport& report) { report.phase = Phase::idle; });
  else note_failure(Phase::spent, owned.error());
  return true;
}

}  // namespace varpulis::cluster
