// The orderly end of a program: it waits for no sink that takes nothing.
#include "hosting/program.h"

namespace varpulis::hosting {

void Program::prepare_close() {
  ends_soon_ = true;
  surroundings_.executor.wake(*this);
}

/// Whether it goes on although a sink has no room: the rows are held for the last checkpoint.
bool Program::must_answer() const { return ends_soon_ && has_requests(); }

Result<void> Program::save_last() {
  // The checkpoint of a standby would not say where the outputs are.
  if (!is_resumed_ || instance_->is_standby()) return {};
  ends_soon_ = true;
  if (!wait_to_save_last()) {
    return Error(ErrorCode::limit_exceeded,
                 "not enough memory for the final checkpoint; the pipeline will resume from an older one, and no "
                 "accepted event is lost. Hint: if this recurs, increase --max-memory");
  }
  if (alerts_ && alerts_->outlets().pending() > 0) surroundings_.alerts->flush();
  VARPULIS_TRY(live::Instance::Closed closed, instance_->stop());
  if (!closed.is_saved)
    return Error(ErrorCode::unavailable,
                 "the final checkpoint was not saved; the pipeline will resume from an older one. Hint: check the "
                 "server log for the cause");
  if (std::optional<std::string> pending = describe_pending_alerts()) closed.kept_alerts.push_back(std::move(*pending));
  const MutexLock lock(mutex_);
  undelivered_ = std::move(closed.kept);
  undelivered_.insert(undelivered_.end(), closed.kept_alerts.begin(), closed.kept_alerts.end());
  return {};
}

std::optional<std::string> Program::describe_pending_alerts() {
  const std::size_t count = alerts_ ? alerts_->outlets().pending() : 0;
  if (count == 0) return std::nullopt;
  return fmt::format("{} not reached the alert store and {} {}",
                     count == 1 ? "1 alert or resolution has" : fmt::format("{} alerts or resolutions have", count),
                     count == 1 ? "is" : "are",
                     checkpoints_ ? "saved for delivery on the next start"
                                  : "lost if this process ends, because state is not persisted");
}

std::vector<std::string> Program::undelivered() const {
  const MutexLock lock(mutex_);
  return undelivered_;
}

}  // namespace varpulis::hosting
