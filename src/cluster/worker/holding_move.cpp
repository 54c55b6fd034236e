// A holding as the target and as the source of a move. The procedure is in transfer/migration.h.
#include "cluster/worker/holding.h"
#include "data/fingerprint.h"
#include "transfer/migration.h"

namespace varpulis::cluster {

void Holding::arrive(const Task& task) {
  if (const Result<void> received = receive(task); !received) note_failure(Phase::not_arrived, received.error());
}

/// The leader writes the commit or the abort when this worker reports `arrived` or `not_arrived`.
Result<void> Holding::receive(const Task& task) {
  // The earlier process may have reported that all is here, so its files stay until the directory has decided.
  if (kept_)
    return Error(ErrorCode::unavailable,
                 "the target worker was restarted during the migration. Hint: retry the move when `varpulis cluster "
                 "status` shows the pipeline as running");
  if (task.is_replicated && parts_.storage == nullptr)
    return Error(ErrorCode::unavailable,
                 "the target worker was started without JetStream. Hint: restart that worker, which then gets the "
                 "JetStream settings from the coordinator, and retry the move");
  if (parts_.prepare) VARPULIS_CHECK(parts_.prepare(task));
  VARPULIS_CHECK(note_in_ledger(task));
  if (task.is_replicated) make_journal(task);
  VARPULIS_TRY(auto target, parts_.runner.import_state(assignment_of(task), hosting::StateImport::Purpose::move));
  const auto check = [&] {
    return is_wanted(task) ? Result<void>()
                           : Error(ErrorCode::cancelled,
                                   "the migration was aborted. Hint: retry the move when `varpulis cluster status` "
                                   "shows the pipeline as running");
  };
  const auto send = [&](const PullCall& call) -> Result<PullCall::Answer> {
    VARPULIS_CHECK(check());
    return parts_.scheduler.awaited<PullCall::Answer>(
        [&](const auto& done) { parts_.link.call(*task.comes_from, call, done); });
  };
  const auto commit = [&] {
    arrival_ = std::move(target);
    note([](TaskReport& report) { report.phase = Phase::arrived; });
    return Result<void>();
  };
  Pull source(parts_.scheduler,
              {.program = task.program, .move = task.number, .version = data::fingerprint(task.source)}, send);
  return transfer::migrate(source, *target,
                           {.target_name = "the standby on the target worker",
                            .now = [this] { return parts_.scheduler.now(); },
                            .check = check,
                            .commit = commit});
}

/// The directory has made this worker the owner. Unless the standby goes on, the program starts from what is stored.
void Holding::take_over(const Task& task) {
  if (task.wish != Task::Wish::run || task.leaves_as != 0 || task.source != held_->source) return end_run();
  is_used_ = true;
  note([](TaskReport& report) { report.phase = Phase::opening; });
  if (task.is_replicated) {
    const Result<Claim> claim = takeover_of(task).claim();
    if (!claim) return end_run(), note_failure(Phase::spent, claim.error());
    journal()->begin(*claim);
  }
  std::exchange(arrival_, nullptr)->take_over();
  // If the pipeline was rescaled during the move, the standby has the earlier count and needs a reload.
  const std::uint32_t standby_partitions = held_->partitions;
  open(task);
  held_->partitions = standby_partitions;
}

Result<PullCall::Answer> Holding::serve(const PullCall& call, const std::optional<Task>& task) {
  using Step = PullCall::Step;
  const bool is_current = task && held_ && !task->comes_from && held_->generation == task->generation && !arrival_;
  if (call.step == Step::save) {
    if (!is_current || !is_running_ || departure_)
      return Error(
          ErrorCode::unavailable,
          "the pipeline is not currently running on this worker. Hint: check `varpulis cluster status`, then retry");
    VARPULIS_CHECK(parts_.runner.export_state(assignment_of(*task), hosting::StateExport::Purpose::backup));
    return PullCall::Answer();
  }
  if (!is_current || task->leaves_as != call.move || (departure_ && departure_->move != call.move))
    return Error(ErrorCode::not_found,
                 "the source worker has no record of the migration. Hint: retry the move when `varpulis cluster "
                 "status` shows the pipeline as running");
  if (call.count != (departure_ ? departure_->calls : 0) || (call.step == Step::begin) == departure_.has_value())
    return Error(ErrorCode::unavailable,
                 "the source worker was restarted during the migration. Hint: retry the move when `varpulis cluster "
                 "status` shows the pipeline as running");
  if (!departure_) {
    const std::optional<hosting::Status> status = parts_.runner.status(program_);
    const bool runs = is_running_ && status && status->is_active();
    if (task->is_replicated && !runs)
      return Error(ErrorCode::unavailable,
                   "the pipeline is not running on the source worker. Hint: retry the move when `varpulis cluster "
                   "status` shows the pipeline as running");
    if (call.version != data::fingerprint(runs ? held_->source : task->source))
      return Error(ErrorCode::unavailable, "the pipeline is being updated. Hint: retry when the update has finished");
    VARPULIS_CHECK(note_in_ledger(*task));
    VARPULIS_TRY(auto state, parts_.runner.export_state(assignment_of(*task), hosting::StateExport::Purpose::move));
    departure_ = Departure{.move = call.move, .state = std::move(state)};
  }
  ++departure_->calls;
  if (call.step == Step::catch_up) VARPULIS_CHECK(departure_->state->catch_up());
  if (call.step == Step::hand_over) {
    {
      const MutexLock lock(mutex_);
      is_handed_over_ = true;
    }
    VARPULIS_CHECK(departure_->state->hand_over());
    // The target appends behind these entries.
    if (const std::shared_ptr<StreamJournal> own = journal()) VARPULIS_CHECK(own->sync());
  }
  return next_pieces(*departure_->state);
}

Result<PushCall::Answer> Holding::serve(const PushCall& call, const std::optional<Task>& task) {
  using Purpose = hosting::StateImport::Purpose;
  const bool is_current = task && held_ && task->generation == call.generation && held_->generation == call.generation;
  if (!is_current || task->wish != Task::Wish::rest || task->leaves_as != 0 || call.count != pushes_ ||
      (call.count == 0 ? kept_.has_value() : !pushed_))
    return Error(ErrorCode::unavailable,
                 "the worker was restarted or drained during the import. Hint: retry the move or restore when "
                 "`varpulis cluster status` reports no problems");
  if (pushes_++ == 0) {
    VARPULIS_CHECK(note_in_ledger(*task));
    const Purpose restore = call.keeps_routes ? Purpose::restore_with_receivers : Purpose::restore;
    const Purpose purpose = call.is_restore ? restore : Purpose::takeover;
    VARPULIS_TRY(pushed_, parts_.runner.import_state(assignment_of(*task), purpose));
  }
  for (const hosting::Piece& piece : call.pieces) VARPULIS_CHECK(pushed_->add(piece.kind, piece.bytes));
  return pushed_->wait(0);
}

void Holding::call_back() {
  const Result<void> goes_on = std::exchange(departure_, std::nullopt)->state->call_back();
  if (!goes_on) return end_run(), note_failure(Phase::spent, goes_on.error());
  const MutexLock lock(mutex_);
  is_handed_over_ = false;
}

}  // namespace varpulis::cluster
