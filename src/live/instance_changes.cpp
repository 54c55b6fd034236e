// Another version of a program, or another state, takes the place of the one that runs.
#include "base/assert.h"
#include "live/backfill.h"
#include "live/instance.h"
#include "live/source_monitor.h"
#include "live/sql_tables.h"

namespace varpulis::live {

bool Instance::changes_sources(const plan::Plan& plan) const { return intake_ && !Intake::asks_the_same(*plan_, plan); }

std::optional<std::int64_t> Instance::change_waits_until() {
  constexpr std::int64_t standstill_max = 5 * ns_per_s;
  if (!intake_ || intake_->has_started() || !has_state()) return std::nullopt;
  const std::uint64_t position = engine().next_position();
  const std::int64_t now = surroundings_.clock->now();
  if (!taken_up_ || taken_up_->first != position) taken_up_.emplace(position, now);
  const std::int64_t end = taken_up_->second + standstill_max;
  return now < end ? std::optional(end) : std::nullopt;
}

Result<void> Instance::prepare(std::shared_ptr<const plan::Plan> plan, std::optional<Partitions> partitions,
                               Transfer transfer, const BackfilledState* backfilled) {
  VARPULIS_ASSERT(!successor_ && (backfilled == nullptr || transfer == Transfer::beside));
  if (intake_) VARPULIS_CHECK(check_unbounded_input(*plan));
  VARPULIS_CHECK(pass_on());
  update_monitor(true);
  if (!partitions) partitions = options_.partitions;
  Successor next{.plan = std::move(plan), .partitions = std::move(partitions)};
  if (changes_sources(*next.plan)) { VARPULIS_TRY(next.intake, open_intake(next.plan)); }
  VARPULIS_TRY(next.ports, open_ports(*next.plan));
  next.engine = make_engine(next.plan, true, next.partitions);
  // Whichever version a crash leaves stored, it gets no event that this one has taken, because both ways save.
  if (transfer == Transfer::in_place) {
    VARPULIS_TRY(next.state, save_for_successor());
  } else {
    VARPULIS_TRY(next.changes, copy_state(next, backfilled));
    VARPULIS_CHECK(save());
  }
  if (backfilled != nullptr) next.backfilled_offsets = backfilled->offsets;
  const Result<void> started = intake_ ? start_sources(next) : Result<void>();
  successor_.emplace(std::move(next));
  if (started) return {};
  roll_back();
  return Error(ErrorCode::unavailable, started.error().message());
}

Result<Instance::Changes> Instance::copy_state(Successor& next, const BackfilledState* backfilled) {
  std::string state = engine().save();
  VARPULIS_CHECK(engine().check());
  if (backfilled != nullptr && !backfilled->engine.streams.empty()) {
    VARPULIS_TRY(state, runtime::with_backfilled_streams(state, backfilled->engine, *next.plan));
  }
  return next.engine->load(state);
}

Result<Checkpoint> Instance::save_for_successor() {
  if (surroundings_.checkpoints == nullptr) {
    Checkpoint state{.inputs = {}, .engine = engine().save(), .outputs = {}};
    VARPULIS_CHECK(engine().check());
    return state;
  }
  VARPULIS_CHECK(save());
  std::vector<std::string> damaged;
  VARPULIS_TRY(std::optional<Checkpoint> saved, surroundings_.checkpoints->latest(damaged));
  if (saved && damaged.empty()) return *std::move(saved);
  return Error(ErrorCode::io,
               "cannot read back the checkpoint for the new version; nothing was changed. Hint: check the disk of "
               "--state-dir for errors, then retry");
}

/// Nothing that came is lost, and nothing is read twice.
Result<void> Instance::start_sources(Successor& next) {
  if (!next.intake) return intake_->start();
  // The sources that run are closed first: the others may listen at the same address, or give a broker the same name.
  VARPULIS_TRY(const bool is_kept, intake_->hand_over());
  if (!is_kept)
    return Error(ErrorCode::unavailable,
                 "the journal is full and cannot store the pending input. Hint: free disk space in --state-dir (on a "
                 "cluster, check JetStream in `varpulis cluster status`), then retry");
  VARPULIS_CHECK(next.intake->take_over_from(*intake_, intake_->places()));
  if (next.backfilled_offsets) next.intake->add_offsets(*next.backfilled_offsets);
  return next.intake->start();
}

Instance::Changes Instance::commit() {
  Successor next = std::move(*successor_);
  successor_.reset();
  if (next.intake) {
    tell_news();
    intake_ = std::move(next.intake);
    backfill().forward_to(intake_.get());
  } else if (intake_) {
    intake_->use(*next.plan);
  }
  if (next.state) {
    Result<Changes> loaded = deployment_->replace_from(*next.state, std::move(next.engine));
    if (loaded) next.changes = std::move(*loaded);
    else failure_ = std::move(loaded).error().during("loading the state into the new version");
  } else {
    deployment_->replace(std::move(next.engine));
  }
  if (monitor_) monitor_->reset();
  options_.partitions = std::move(next.partitions);
  if (ports_) ports_->change_to(std::move(*next.ports));
  plan_ = std::move(next.plan);
  if (failure_) return {};
  if (next.backfilled_offsets) deployment_->note_input_moved();
  // A new pipeline starts its sources only now.
  if (next.backfilled_offsets && backfill().is_active()) {
    backfill().cancel();
    intake_->add_offsets(*next.backfilled_offsets);
    if (const Result<void> started = intake_->start(); !started) failure_ = started.error();
  }
  // The checkpoint before does not know where the files end that this version alone writes to.
  if (const Result<void> saved = save(); !saved) failure_ = saved.error();
  return std::move(next.changes);
}

void Instance::roll_back() {
  const bool had_other_sources = successor_->intake != nullptr;
  successor_.reset();  // first: its sources may hold an address that those of this version need
  if (!had_other_sources || !intake_) return;
  if (const Result<void> restarted = intake_->start(); !restarted) failure_ = restarted.error();
}

Result<Instance::Changes> Instance::reload(std::shared_ptr<const plan::Plan> plan,
                                           const std::function<Result<void>()>& keep) {
  VARPULIS_CHECK(prepare(std::move(plan)));
  const Result<void> kept = keep ? keep() : Result<void>();
  if (kept) return commit();
  roll_back();
  return kept.error();
}

Result<void> Instance::restore(std::string_view snapshot) {
  VARPULIS_CHECK(pass_on());
  VARPULIS_CHECK(deployment_->restore(make_engine(plan_, false, options_.partitions), snapshot));
  if (monitor_) monitor_->reset();
  if (answers_) answers_->forget_all();
  // Without the checkpoint a crash would bring back the state before, and give it the events that come now.
  if (const Result<void> saved = save(); !saved) failure_ = saved.error();
  return check();
}

}  // namespace varpulis::live
