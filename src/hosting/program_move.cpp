// A program whose state is copied, and a standby that takes its place. The procedure is that of live::Instance.
#include "hosting/program.h"
#include "hosting/program_sink.h"

namespace varpulis::hosting {
namespace {

constexpr std::int64_t rows_patience = ns_per_s;  // of a handover; what has not arrived by then goes along

}  // namespace

Result<void> Program::check_running() const {
  if (state_ == State::running) return {};
  if (state_ == State::stopped)
    return Error(ErrorCode::unavailable, fmt::format("pipeline {} is not running: {}", who_.name, failure()));
  return Error(ErrorCode::unavailable,
               fmt::format("pipeline {} is still starting. Hint: retry in a few seconds", who_.name));
}

Result<std::uint64_t> Program::position() {
  VARPULIS_CHECK(check_running());
  return instance_->engine().next_position();
}

Result<std::uint64_t> Program::save_soon() {
  VARPULIS_CHECK(check_running());
  // Without a checkpoint that names the series of its routes, a restored pipeline would send its rows again as new ones.
  if (const Result<void> begun = instance_->deployment().begin_outputs(instance_->input()); !begun) {
    fail(begun.error());
    return begun.error();
  }
  instance_->deployment().save_soon();
  return position();
}

Result<bool> Program::has_saved(std::uint64_t position) {
  VARPULIS_CHECK(check_running());
  return instance_->deployment().saved_at() >= position;
}

Result<void> Program::begin_move() {
  VARPULIS_CHECK(check_running());
  // Else the first event would write a checkpoint that the other side needs after a crash, and does not get.
  Result<void> begun = instance_->deployment().begin_outputs(instance_->input());
  if (!begun) fail(begun.error());
  is_moving_ = begun.ok();
  return begun;
}

bool Program::has_requests() const {
  const MutexLock lock(mutex_);
  return !requests_.empty();
}

Result<live::Handover> Program::hand_over() {
  VARPULIS_CHECK(check_running());
  {
    const MutexLock lock(mutex_);
    is_replaced_ = true;
  }
  // The handover contains the remaining alerts, but should be small.
  if (alerts_ && alerts_->outlets().pending() > 0) surroundings_.alerts->flush();
  Result<live::Handover> handover = instance_->hand_over(rows_patience);
  if (handover) dead_letters_->suspend();
  if (handover) answer_unread();
  else end_change(false);
  return handover;
}

Result<void> Program::take_over(const live::Handover& handover) {
  if (state_ == State::stopped) return check_running();
  if (Result<void> taken = instance_->take_over(handover); !taken) {
    fail(taken.error());
    return taken;
  }
  end_change(false);
  return {};
}

void Program::follow(std::uint64_t position) {
  to_follow_ = position;
  wake();
}

Result<Program::Next> Program::step_as_standby() {
  const std::uint64_t goal = to_follow_, before = instance_->engine().next_position();
  const std::int64_t begun = surroundings_.clock.now();
  sink_->timer().start();
  VARPULIS_TRY(const bool is_there, instance_->follow(goal));
  note_time(surroundings_.clock.now() - begun, instance_->engine().next_position() - before);
  VARPULIS_CHECK(check_limits());
  events_ = instance_->engine().events();
  if (!is_there) return Next(Task::at_once);
  followed_ = goal + 1;
  return Next();
}

}  // namespace varpulis::hosting
