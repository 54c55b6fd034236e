// How an independent task keeps time with the other tasks of its pipeline.
#include "hosting/program.h"
#include "live/clock_guard.h"
#include "live/peer_marks.h"
#include "plan/time_marks.h"

namespace varpulis::hosting {

void Program::await_peers(bool is_waiting) {
  // Tasks that read connectors keep working without a leader.
  constexpr std::int64_t hold_max = 10 * ns_per_s;
  awaits_peers_until_ = is_waiting ? surroundings_.clock.now() + hold_max : INT64_MIN;
}

TaskProgress Program::progress() {
  if (state_ != State::running || instance_->is_standby()) return {};
  live::Intake& intake = *instance_->intake();
  const bool is_caught_up = role().reports_times() && intake.is_caught_up();
  const MutexLock lock(mutex_);
  // A request that waits for a sink blocks its client like one that is rejected.
  const bool is_blocking = is_held_up_ && !requests_.empty();
  return {.accepts_input = !is_blocking && !refusal(), .is_caught_up = is_caught_up, .times = intake.input_times()};
}

void Program::observe_times(const data::Epoch& epoch) {
  live::Intake* const intake = instance_->intake();
  if (intake == nullptr) return;
  const EventTime limit =
      trusts_clocks_ ? EventTime::max() : EventTime{surroundings_.clock.date() + live::ClockGuard::tolerance};
  intake->input_times().observe(epoch, {.engine = instance_->engine().clock(), .punctual_max = limit});
}

void Program::count_requested(const std::vector<std::string_view>& elements) {
  const auto marks = static_cast<std::size_t>(std::ranges::count_if(elements, &live::is_request_mark));
  if (marks == elements.size()) return;
  requested_events_ += elements.size() - marks;
  requested_at_ = surroundings_.clock.date();
}

void Program::count_requested_marks(const data::Epoch& epoch) {
  if (instance_->intake() == nullptr) return;
  for (const live::RequestPart& part : instance_->intake()->requests().parts) {
    for (std::size_t position = part.begin; position < std::min<std::size_t>(part.end, epoch.positions); ++position) {
      const std::uint32_t type = epoch.type_of_position[position];
      if (type == data::Epoch::no_type ||
          (!epoch.types[type].empty() && epoch.types[type].type->starts_with(plan::time_mark_prefix)))
        ++requested_marks_;
    }
  }
}

void Program::omit_marks(live::IntakeStatistics& input) const {
  live::IntakeStatistics::Connector& api = input.connectors.back();
  const MutexLock lock(mutex_);
  api.messages = requested_events_;
  api.last_message = requested_at_;
  api.waiting = std::min(api.waiting, api.messages);
}

}  // namespace varpulis::hosting
