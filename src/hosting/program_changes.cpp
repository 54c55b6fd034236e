// Another version of a program, or another state, takes the place of the one that runs. The transaction is that of
// live::Instance; here are its memory, the requests that come meanwhile, and the wait for the store.
#include "hosting/backfill_job.h"
#include "hosting/program.h"

namespace varpulis::hosting {

/// The store's answer, which may come after the program has ended.
struct Program::Stored {
  explicit Stored(Program* owner) : program(owner) {}
  Mutex mutex;
  Program* program VARPULIS_GUARDED_BY(mutex);  // null: it has ended
  std::optional<Result<void>> result VARPULIS_GUARDED_BY(mutex);
};

void Program::when_changeable(std::function<void()> change) {
  between_steps([this, change = std::move(change)] {
    if (state_ == State::starting && instance_->change_waits_until()) changes_.push_back(change);
    else change();
  });
}

Program::Next Program::release_changes() {
  if (changes_.empty()) return {};
  if (const Next until = state_ == State::starting ? instance_->change_waits_until() : Next()) return until;
  const MutexLock lock(mutex_);
  for (std::function<void()>& change : std::exchange(changes_, {})) asked_.push_back(std::move(change));
  return Next(Task::at_once);
}

void Program::reload(std::shared_ptr<const plan::Plan> plan, Keep keep, Reloaded done, TaskSet tasks,
                     std::string source) {
  ReloadRequest request{.plan = std::move(plan),
                        .keep = std::move(keep),
                        .done = std::move(done),
                        .tasks = std::move(tasks),
                        .source = std::move(source)};
  when_changeable([this, request = std::move(request)]() mutable {
    if (reload_with_backfill(request)) return;
    cancel_backfill("the pipeline was changed during the backfill");
    begin_reload(std::move(request), std::nullopt);
  });
}

void Program::begin_reload(ReloadRequest request, std::optional<live::BackfilledState> backfilled) {
  if (const Result<void> prepared = prepare_reload(request, backfilled ? &*backfilled : nullptr); !prepared)
    return request.done(prepared.error());
  if (backfilled) backfilled->engine.state = {};
  const auto stored = std::make_shared<Stored>(this);
  reload_ = Reload{.stored = stored,
                   .done = std::move(request.done),
                   .tasks = request.tasks.group,
                   .backfilled = std::move(backfilled)};
  const auto kept = [stored](Result<void> result) {
    const MutexLock lock(stored->mutex);
    stored->result = std::move(result);
    if (stored->program != nullptr) stored->program->wake();
  };
  if (request.keep) request.keep(kept);
  else kept({});
}

Result<live::Instance::Transfer> Program::claim_for_reload() {
  using Transfer = live::Instance::Transfer;
  // The state is saved, and loaded into a second engine.
  if (claim_for_request(3 * account_->bytes())) return Transfer::beside;
  VARPULIS_CHECK(claim_for_request(std::max(serialized_bytes(), checkpoints_ ? 0 : 2 * account_->bytes())));
  tell("the server has no memory for a second copy of the state, so the new version loads it after the old one ends");
  return Transfer::in_place;
}

Result<void> Program::prepare_reload(const ReloadRequest& request, const live::BackfilledState* backfilled) {
  VARPULIS_CHECK(check_changeable());
  auto transfer = live::Instance::Transfer::beside;
  if (backfilled != nullptr) {
    VARPULIS_CHECK(claim_for_request(3 * account_->bytes() + 2 * backfilling_->job->bytes()));
  } else {
    VARPULIS_TRY(transfer, claim_for_reload());
  }
  {
    const MutexLock lock(mutex_);
    is_replaced_ = instance_->changes_sources(*request.plan);
  }
  const live::Partitions partitions{.count = request.tasks.count, .linker = request.tasks.group};
  Result<void> prepared = instance_->prepare(request.plan, partitions, transfer, backfilled);
  if (!prepared) end_change(false);
  return prepared;
}

/// False: the store has not answered yet.
bool Program::finish_reload() {
  std::optional<Result<void>> kept;
  {
    Stored& stored = *reload_->stored;
    const MutexLock lock(stored.mutex);
    kept = stored.result;
  }
  if (!kept) return false;
  if (*kept) tasks_ = reload_->tasks;
  const Reload reload = *std::exchange(reload_, std::nullopt);
  const Reloaded& done = reload.done;
  if (!*kept) {
    instance_->roll_back();
    end_change(false);
    done(kept->error());
    return true;
  }
  live::Instance::Changes changes = instance_->commit();
  use(instance_->plan());
  restart_epoch_limit();
  if (reload.backfilled && instance_->check()) backfilling_->job->complete(*reload.backfilled);
  // This version may keep less.
  if (instance_->check() && (scale_.bytes() > surroundings_.memory.noticed_bytes() || !state_reads_.empty())) {
    scale_.reset();
    weigh_state(sizes());
  }
  end_change(true);
  if (const Result<void> goes_on = instance_->check(); goes_on) done(std::move(changes));
  else done(goes_on.error());
  return true;
}

/// The program ends before the store has answered. Whichever version that keeps goes on from the checkpoint.
void Program::abandon_reload() {
  if (!reload_) return;
  {
    Stored& stored = *reload_->stored;
    const MutexLock lock(stored.mutex);
    stored.program = nullptr;
  }
  std::exchange(reload_, std::nullopt)->done(Error(ErrorCode::unavailable, failure()));
}

void Program::end_change(bool is_committed) {
  MutexLock lock(mutex_);
  if (is_replaced_ && is_committed) {
    lock.unlock();
    answer_unread();
    lock.lock();
  }
  is_replaced_ = false;
  lock.unlock();
  if (const Result<void> goes_on = instance_->check(); !goes_on) fail(goes_on.error());
}

std::deque<Program::Request> Program::take_requests() {
  const MutexLock lock(mutex_);
  return std::exchange(requests_, {});
}

/// Their events are safe, and are read next by an intake that does not know which request brought them.
void Program::answer_unread() {
  for (Request& request : take_requests()) request.done(std::move(request.answer));
}

Result<void> Program::check_changeable() {
  if (is_moving_)
    return Error(
        ErrorCode::unavailable,
        fmt::format("pipeline {} is moving to another server. Hint: retry when the move has finished", who_.name));
  if (state_ != State::stopped && !is_resumed_) {
    if (const Result<void> resumed = resume(); !resumed) fail(resumed.error());
  }
  if (state_ == State::stopped) return check_running();
  if (!is_resumed_)
    return Error(ErrorCode::unavailable,
                 fmt::format("pipeline {} is still starting. Hint: retry in a few seconds", who_.name));
  return {};
}

Result<void> Program::restore(std::string_view snapshot) {
  VARPULIS_CHECK(check_changeable());
  VARPULIS_CHECK(claim_for_request(6 * snapshot.size()));
  cancel_backfill("the pipeline's state was restored during the backfill");
  Result<void> restored = instance_->restore(snapshot);
  if (restored) {
    scale_.reset(snapshot.size());
    estimate_state();
  }
  end_change(false);
  return restored;
}

}  // namespace varpulis::hosting
