// The orderly end of a program: it waits for no sink that takes nothing.
#include "hosting/program.h"

namespace varpulis::hosting {

void Program::prepare_close() {
  ends_soon_ = true;
  surroundings_.executor.wake(*this);
}

/// Whether it goes on although a sink has no room: the rows are held for the last checkpoint.
bool Program::must_answer() const {
  const std::lock_guard lock(mutex_);
  return ends_soon_ && !requests_.empty();
}

Result<void> Program::save_last() {
  if (!is_resumed_) return {};
  ends_soon_ = true;
  if (!wait_to_save_last()) {
    return Error(ErrorCode::limit_exceeded,
                 "there is too little memory for its last checkpoint: it goes on from an older one, and nothing that was "
                 "accepted is lost");
  }
  const bool is_kept = deployment_->keeps_state();
  VARPULIS_CHECK(deployment_->end(*intake_, false));
  VARPULIS_CHECK(ports_->deliver_what_arrives(is_kept));
  VARPULIS_TRY([[maybe_unused]] const bool is_saved, deployment_->close());
  std::vector<std::string> kept, lost;
  for (live::SinkPorts::Undelivered& each : ports_->undelivered(is_kept))
    (each.is_lost ? lost : kept).push_back(std::move(each.text));
  {
    const std::lock_guard lock(mutex_);
    undelivered_ = std::move(kept);
  }
  ports_->give_up(is_kept);
  ports_->hand_over_refused(dead_letters_.get());
  if (!lost.empty()) return Error(ErrorCode::unavailable, fmt::format("{}", fmt::join(lost, "; ")));
  return dead_letters_ ? dead_letters_->close() : Result<void>();
}

std::vector<std::string> Program::undelivered() const {
  const std::lock_guard lock(mutex_);
  return undelivered_;
}

}  // namespace varpulis::hosting
