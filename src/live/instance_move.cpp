// A program goes on at another place: a standby follows its journal there, and takes over at the end of an epoch.
#include "live/instance_exit.h"

namespace varpulis::live {

Result<bool> Instance::follow(std::uint64_t position) {
  if (engine().next_position() >= position) return true;
  if (std::exchange(followed_to_, position) != position) {
    // Readers end where the journal did when they were opened.
    VARPULIS_CHECK(renew_intake(intake_->places()));
    VARPULIS_CHECK(answers_->read_on());
  }
  VARPULIS_TRY(const bool has_fed, deployment_->follow(input_, position));
  if (!has_fed)
    return Error(ErrorCode::invalid_data,
                 "the journal is missing events that the pipeline has already processed. Hint: retry the move");
  VARPULIS_CHECK(answers_->check());
  // The program had no room for these answers. The standby has asked again, and its state may be another one.
  if (answers_->has_unsafe())
    return Error(ErrorCode::unavailable,
                 "the journal is missing lookup results because it was full, so the target cannot reproduce the "
                 "pipeline's state. Hint: free disk space in the source's --state-dir, wait for the pipeline's next "
                 "checkpoint, and move it again");
  answers_->forget_before(engine().next_position() - 1);
  return engine().next_position() >= position;
}

Result<void> Instance::renew_intake(const std::vector<codec::InputPlace>& places) {
  VARPULIS_TRY(std::unique_ptr<Intake> next, open_intake(plan_));
  VARPULIS_CHECK(next->take_over_from(*intake_, places));
  intake_ = std::move(next);
  backfill().forward_to(intake_.get());
  return {};
}

Result<Handover> Instance::hand_over(std::int64_t patience) {
  VARPULIS_CHECK(pass_on());
  const Error full(ErrorCode::unavailable, "the journal is full. Hint: free disk space and retry");
  if (exit_->awaits_checkpoint()) return full;
  // Rows arrive while the sources close.
  VARPULIS_CHECK(ports_->settle());
  VARPULIS_CHECK(ports_->commit_all());  // staged files do not move with the state
  VARPULIS_TRY(const bool is_kept, intake_->hand_over());
  const Result<void> delivered = is_kept ? ports_->deliver_within(patience) : full;
  Result<Handover> handover = delivered ? deployment_->hand_over(input_) : delivered.error();
  if (!handover) {
    if (const Result<void> restarted = intake_->start(); !restarted) failure_ = restarted.error();
    return handover;
  }
  // The successor does not know of the outage, and would count it as idle time.
  if (intake_->holds_clock()) handover->clock = engine().clock();
  tell_news();
  ports_->give_up(true);
  write_dead_letters(true);
  ports_.reset();
  options_.is_standby = has_handed_over_ = true;
  return handover;
}

Result<void> Instance::take_over(const Handover& handover) {
  options_.is_standby = false;
  // The program has told of them where it ran.
  static_cast<void>(late_events_.take_notes([](std::uint64_t /*position*/) { return std::string(); }));
  VARPULIS_CHECK(backfill().take_over(handover.places.inputs));
  static_cast<void>(backfill().take_notes());
  VARPULIS_CHECK(renew_intake(handover.places.inputs));
  // One that has handed over itself has read all that it needs.
  if (!std::exchange(has_handed_over_, false)) VARPULIS_CHECK(answers_->read_on());
  VARPULIS_TRY(ports_, open_ports(*plan_));
  return deployment_->take_over(handover);
}

}  // namespace varpulis::live
