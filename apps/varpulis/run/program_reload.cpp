// A changed program takes the place of the one that runs.
#include "apps/varpulis/run/program_run.h"
#include "apps/varpulis/text/listing.h"
#include "apps/varpulis/text/program_changes.h"

namespace varpulis::app {

bool ProgramRun::has_change() {
  is_change_asked_ = (hung_up_ != nullptr && hung_up_->exchange(false)) || is_change_asked_;
  has_file_changed_ = has_file_changed_ || (watch_ && watch_->has_changed());
  return is_change_asked_ || has_file_changed_;
}

/// `is_asked`: by a person. Else a file that is not there for a moment is no change.
void ProgramRun::take_over_changes(bool is_asked) {
  const Result<ProgramText> next = program_of(invocation_);
  if (!next) {
    if (is_asked) tell(fmt::format("the program goes on as it was: {}", next.error().message()));
    return;
  }
  if (watch_) watch_->watch(files_of(*next, session_));
  if (const Result<void> done = take_over(*next); !done) {
    tell(fmt::format("{} has changed and was not taken over, the program goes on as it was: {}", next->name,
                     done.error().message()));
  }
}

Result<void> ProgramRun::take_over(const ProgramText& next) {
  const auto plan = load(next, sema::Purpose::run, session_, nullptr, wants_matches(invocation_));
  if (!plan) return Error(ErrorCode::invalid_argument, "it has mistakes");
  if (intake_ != nullptr && asked_of_connectors(*running_) != asked_of_connectors(*plan)) {
    return Error(ErrorCode::unsupported,
                 "its .from have changed, which takes a restart; with --state-dir nothing is lost by it");
  }
  std::optional<ProgramFiles> version;
  if (state_->journal() != nullptr) {
    VARPULIS_TRY(version, ProgramFiles::of(next, session_));
    // After a crash this version takes all that comes from here on, and nothing that came before.
    VARPULIS_CHECK(save_checkpoint());
  }
  deployment_->drain();
  VARPULIS_CHECK(connectors_->pass_on(true));
  VARPULIS_TRY(live::SinkPorts connectors, live::SinkPorts::open(*plan, session_.catalog, host_, sink_clock_, live::Patience::of_ports, receipts_.get()));
  VARPULIS_TRY(const std::vector<plan::StreamChange> changes, deployment_->reload(plan));
  *connectors_ = std::move(connectors);
  sink_->use(*plan);
  if (alerts_) alerts_->use(*plan);
  running_ = plan;
  if (version) {
    if (const Result<void> begun = begin_version(*version); !begun)
      tell(fmt::format("after a crash the program as it was would take what comes now: {}", begun.error().message()));
  }
  if (intake_ != nullptr) {
    intake_->use(*plan);
    // A crash is then one of this version.
    crashes_.reset();
    state_->use(next, session_);
    crashes_ = state_->watch(*intake_);
  }
  session_.error.write(fmt::format("note: {} has changed and was taken over after {} events\n{}", next.name,
                                   grouped(deployment_->events()), changes_text(changes, false)));
  session_.error.flush();
  if (recording_) tell("the recording has the program as it was: a replay runs that to the end");
  return {};
}

}  // namespace varpulis::app
