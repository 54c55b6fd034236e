// The end of an instance. One that is stopped waits for no sink that takes nothing: its checkpoint has the rows.
#include "live/instance_exit.h"

namespace varpulis::live {

Result<void> Instance::deliver(bool is_hurried) {
  deployment_->drain();
  tell_late_events();
  update_monitor(true);
  VARPULIS_CHECK(pass_on());
  if (!ports_) return {};
  if (exit_->awaits_checkpoint()) {
    return Error(ErrorCode::limit_exceeded,
                 fmt::format("the journal in {} is full and cannot store the last lookup results, so their rows were "
                             "not sent. Hint: raise --journal-size and restart the pipeline",
                             surroundings_.journal->where()));
  }
  return deployment_->is_finished() ? ports_->deliver() : ports_->deliver_what_arrives(is_hurried);
}

Result<Instance::Closed> Instance::close(bool saves) {
  const Result<bool> is_saved = saves ? deployment_->close(intake_ && intake_->is_recovering()) : Result<bool>(true);
  // Without a last checkpoint the next run goes on from an older one, and makes the rows again.
  const bool is_kept = deployment_->keeps_state() && is_saved && *is_saved;
  Closed closed{.is_saved = is_saved && *is_saved};
  const bool is_final = (saves && is_kept) || !deployment_->keeps_state();
  const Result<void> committed = ports_ && is_final ? ports_->commit_all() : Result<void>();
  std::vector<std::string> lost;
  if (ports_) {
    for (SinkPorts::Undelivered& each : ports_->undelivered(is_kept)) {
      if (is_kept) (each.is_awaited ? closed.kept : closed.kept_alerts).push_back(std::move(each.text));
      else if (each.is_awaited && !deployment_->keeps_state()) lost.push_back(std::move(each.text));
    }
    ports_->give_up(is_kept);
    ports_->hand_over_refused(surroundings_.dead_letters);
  }
  codec::DeadLetters* const letters = surroundings_.dead_letters;
  const Result<void> are_written = letters == nullptr ? Result<void>() : letters->close();
  if (!is_saved) return is_saved.error();
  if (!lost.empty()) return Error(ErrorCode::unavailable, fmt::format("{}", fmt::join(lost, "; ")));
  VARPULIS_CHECK(committed);
  VARPULIS_CHECK(are_written);
  return closed;
}

Result<Instance::Closed> Instance::stop() {
  VARPULIS_CHECK(deployment_->end(input_, false));
  VARPULIS_CHECK(deliver(deployment_->keeps_state()));
  return close(true);
}

void Instance::close_input() {
  successor_.reset();
  input_.forward_to(nullptr);
  intake_.reset();
  options_.reader.reset();
}

}  // namespace varpulis::live
