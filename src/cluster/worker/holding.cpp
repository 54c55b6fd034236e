#include "cluster/worker/holding.h"

#include "base/hinted_message.h"
#include "tenancy/records.h"

namespace varpulis::cluster {
namespace {

constexpr std::int64_t step_retry_interval = ns_per_s;

Error not_wanted() {
  return {ErrorCode::unavailable,
          "the pipeline was reassigned and stops on this worker. Hint: run `varpulis cluster status` to see where the "
          "pipeline runs now"};
}

}  // namespace

void Holding::assign(std::optional<Task> task, bool is_stream_full) {
  MutexLock lock(mutex_);
  const bool is_outdated =
      report_ && (!task || task->state != report_->state || task->generation != report_->generation);
  const std::shared_ptr<StreamJournal> own = journal_;
  if (own && task) own->allow_increments(task->allows_increments);
  task_ = std::move(task);
  is_stream_full_ = is_stream_full;
  wake();
  lock.unlock();
  if (!own) return;
  // A step may wait for that journal.
  if (is_outdated) own->fail(not_wanted());
  else own->set_full(is_stream_full);
}

void Holding::pull(PullCall call, Done<PullCall::Answer> done) { enqueue(std::move(call), std::move(done)); }
void Holding::push(PushCall call, Done<PushCall::Answer> done) { enqueue(std::move(call), std::move(done)); }

template <typename Call>
void Holding::enqueue(Call call, Done<typename Call::Answer> done) {
  MutexLock lock(mutex_);
  if (is_frozen_) {
    lock.unlock();
    return done(Error(ErrorCode::unavailable, "the worker is shutting down. Hint: retry after it has restarted"));
  }
  calls_.emplace_back([this, call = std::move(call), done = std::move(done)](const std::optional<Task>& task) {
    done(serve(call, task));
  });
  wake();
}

void Holding::freeze() {
  const MutexLock lock(mutex_);
  is_frozen_ = true;
  woken_->raise();
}

void Holding::release() {
  if (const std::shared_ptr<StreamJournal> own = journal())
    own->fail(Error(ErrorCode::unavailable, "the worker is shutting down. Hint: retry after it has restarted"));
  const MutexLock lock(mutex_);
  is_released_ = true;
  wake();
}

void Holding::wake() {
  has_news_ = true;
  woken_->raise();
  if (!std::exchange(is_busy_, true)) parts_.scheduler.spawn([own = shared_from_this()] { own->work(); });
}

void Holding::work() {
  for (MutexLock lock(mutex_);; lock.lock()) {
    if (is_released_ && (arrival_ || departure_)) {
      lock.unlock();
      arrival_.reset();
      departure_.reset();
      continue;
    }
    const std::optional<Task> task = is_frozen_ ? std::nullopt : task_;
    if (!calls_.empty()) {
      const auto answer = std::move(calls_.front());
      calls_.pop_front();
      lock.unlock();
      answer(task);
      continue;
    }
    if (is_frozen_ || !std::exchange(has_news_, false)) {
      is_busy_ = false;
      break;
    }
    lock.unlock();
    const Result<void> dropped = task ? Result<void>() : drop_state();
    const Result<bool> has_stepped = !dropped ? dropped.error() : task ? step(*task) : false;
    if (!has_stepped) {
      parts_.tell(with_default_hint(
          fmt::format("cannot remove the state of pipeline {} yet: {}", program_, has_stepped.error().message()),
          "the removal is retried automatically; if this persists, check the free space and permissions of "
          "--state-dir"));
      woken_->wait(step_retry_interval);
    }
    lock.lock();
    has_news_ = has_news_ || !has_stepped || *has_stepped;
    lock.unlock();
  }
  changed_();
}

Result<bool> Holding::step(const Task& task) {
  // A takeover replaces the files of the state before, and keeps what was noted of crashes.
  const bool is_replaced = kept_ && kept_->state == task.state && task.is_replicated && !task.comes_from;
  if (kept_ && !is_replaced && (kept_->state != task.state || kept_->number != task.number)) {
    VARPULIS_CHECK(drop_state());
    return true;
  }
  if (!held_ || held_->state != task.state || held_->generation != task.generation || held_->number != task.number) {
    begin_generation(task);
    if (task.comes_from) arrive(task);
    return true;
  }
  return task.comes_from ? Result<bool>(false) : step_as_owner(task);
}

Result<bool> Holding::step_as_owner(const Task& task) {
  if (arrival_) return take_over(task), true;
  if (departure_ && departure_->move != task.leaves_as) return call_back(), true;
  // Its target may have all of the state already, also where this process has been started since.
  if (task.leaves_as != 0) return false;
  if (task.wish != Task::Wish::run) {
    if (task.wish == Task::Wish::pause && is_running_) return pause(), true;
    if (task.wish == Task::Wish::pause && task.is_replicated && parts_.runner.stores_letters())
      return hold_paused(task);
    if (task.wish == Task::Wish::rest && is_with_runner_) return end_run(), true;
    note([](TaskReport& report) { report.phase = Phase::idle; });
    return false;
  }
  if (!is_used_) return start(task), true;
  if (!is_running_) {
    note([](TaskReport& report) { report.phase = report.phase == Phase::failed ? Phase::failed : Phase::spent; });
    return false;
  }
  const bool has_proposal = task.proposal != 0 && task.proposal != last_proposal_;
  if (!has_proposal && task.source == held_->source && task.partitions == held_->partitions) return false;
  // The rows of what the journal has may have left. Another version would give others under the same ids.
  const std::optional<hosting::Status> status = parts_.runner.status(program_);
  if (status && status->state == hosting::Status::State::starting) return false;
  return reload(task), true;
}

bool Holding::is_wanted(const Task& task) const {
  const MutexLock lock(mutex_);
  return !is_frozen_ && task_ && task_->state == task.state && task_->generation == task.generation &&
         task_->number == task.number;
}

void Holding::note(const std::function<void(TaskReport& report)>& change) {
  {
    const MutexLock lock(mutex_);
    if (report_) change(*report_);
  }
  changed_();
}

void Holding::note_failure(Phase phase, const Error& cause) {
  note([&](TaskReport& report) {
    report.phase = phase;
    report.failure = Failure::of(cause);
  });
}

std::shared_ptr<StreamJournal> Holding::journal() const {
  const MutexLock lock(mutex_);
  return journal_;
}

std::optional<TaskReport> Holding::report() const {
  MutexLock lock(mutex_);
  std::optional<TaskReport> report = report_;
  const std::shared_ptr<StreamJournal> own = journal_;
  lock.unlock();
  if (!report || (report->phase != Phase::open && report->phase != Phase::idle)) return report;
  report->status = parts_.runner.status(program_);
  if (report->phase != Phase::open && (!own || own->check())) return report;
  if (const Result<void> goes_on = own ? own->check() : Result<void>(); !goes_on) {
    report->failure = Failure::of(goes_on.error());
  } else if (report->status && report->status->failure.is_transient()) {
    report->failure = Failure{.message = report->status->failure.message};
  }
  if (report->failure) report->phase = Phase::spent;
  if (own) report->journal_wait = own->wait() / ns_per_s * ns_per_s;
  return report;
}

bool Holding::is_over() const {
  const MutexLock lock(mutex_);
  return !task_ && !is_busy_;
}

bool Holding::takes_events() const {
  const MutexLock lock(mutex_);
  return report_ && report_->phase == Phase::open && !is_handed_over_;
}

hosting::Assignment Holding::assignment_of(const Task& task) const {
  return {.id = task.program,
          .name = task.name,
          .owner = task.owner,
          .number = task.number,
          .source = task.source,
          .generation = task.generation,
          .replica = journal(),
          .partitions = task.partitions,
          .task = tenancy::task_index(task.program),
          .has_stateful_tasks = task.has_stateful_tasks,
          .is_independent = task.is_independent,
          .is_hashed = task.is_hashed,
          .readers = task.readers,
          .routes = task.routes,
          .awaits_backfill = task.awaits_backfill};
}

void Holding::begin_generation(const Task& task) {
  end_run();
  held_ = task;
  is_used_ = false;
  pushes_ = 0;
  const bool opens = task.wish == Task::Wish::run && task.leaves_as == 0;
  const MutexLock lock(mutex_);
  report_ = TaskReport{.state = task.state,
                       .generation = task.generation,
                       .number = task.number,
                       .phase = task.comes_from ? Phase::arriving
                                : opens         ? Phase::opening
                                                : Phase::idle};
}

Result<void> Holding::note_in_ledger(const Task& task) {
  if (kept_ && kept_->number == task.number) return {};
  const Ledger::Entry entry{.state = task.state, .number = task.number};
  VARPULIS_CHECK(parts_.ledger.change([&](Ledger::Contents& contents) { contents.programs[program_] = entry; }));
  kept_ = entry;
  return {};
}

void Holding::make_journal(const Task& task) {
  auto made = std::make_shared<StreamJournal>(parts_.storage->with_stream(task.journal_stream), task.state, changed_);
  const MutexLock lock(mutex_);
  journal_ = std::move(made);
}

Takeover Holding::takeover_of(const Task& task) const {
  return {parts_.storage->with_stream(task.journal_stream),
          task.state,
          {.generation = task.generation, .process = parts_.process},
          [this, task] { return is_wanted(task); }};
}

void Holding::start(const Task& task) {
  is_used_ = true;
  note([](TaskReport& report) {
    report.phase = Phase::opening;
    report.failure.reset();
  });
  Result<void> ready = parts_.prepare ? parts_.prepare(task) : Result<void>();
  if (ready) ready = task.is_replicated ? fetch_state(task) : note_in_ledger(task);
  if (ready) return open(task);
  const ErrorCode code = ready.error().code();
  note_failure(code == ErrorCode::invalid_data || code == ErrorCode::version_mismatch ? Phase::failed : Phase::spent,
               ready.error());
}

Result<void> Holding::fetch_state(const Task& task) {
  if (parts_.storage == nullptr)
    return Error(ErrorCode::unavailable,
                 "this worker was started before JetStream was enabled in the cluster. Hint: restart the worker");
  // An earlier process had this number, and its entries may be more than the stream has.
  if (kept_ && kept_->number == task.number)
    return Error(
        ErrorCode::unavailable,
        "the worker was restarted. Hint: no action is needed, because the coordinator assigns the pipeline again");
  hosting::Assignment program = assignment_of(task);
  program.former_number = kept_ ? kept_->number : 0;
  Takeover takeover = takeover_of(task);
  const Result<Claim> claim = takeover.fetch([&]() -> Result<std::unique_ptr<hosting::StateImport>> {
    VARPULIS_CHECK(note_in_ledger(task));
    VARPULIS_TRY(auto import, parts_.runner.import_state(program, hosting::StateImport::Purpose::takeover));
    VARPULIS_CHECK(import->add(hosting::PieceKind::identity, takeover.identity(task.program)));
    return import;
  });
  note([&](TaskReport& report) { report.owner_generation = takeover.higher_generation(); });
  if (!claim) return claim.error();
  for (const std::string& place : takeover.damaged())
    parts_.tell(fmt::format("pipeline {} skipped corrupt checkpoint {}", task.name, place));
  make_journal(task);
  journal()->begin(*claim);
  return {};
}

void Holding::open(const Task& task) {
  using Start = hosting::Runner::Start;
  MutexLock lock(mutex_);
  const bool is_full = is_stream_full_;
  if (journal_ && task_) journal_->allow_increments(task_->allows_increments);
  lock.unlock();
  if (const std::shared_ptr<StreamJournal> own = journal()) own->set_full(is_full);
  const auto started = [own = shared_from_this(),
                        generation = task.generation](const Result<hosting::Recovery>& recovery) {
    own->note([&](TaskReport& report) {
      if (recovery && report.generation == generation) report.recovery = *recovery;
    });
    // A reload may wait for this.
    const MutexLock waking(own->mutex_);
    if (!own->is_frozen_) own->wake();
  };
  is_with_runner_ = true;
  held_->source = task.source;
  held_->partitions = task.partitions;
  const Result<void> opened = parts_.scheduler.awaited<void>([&](const auto& done) {
    parts_.runner.start(assignment_of(task), task.is_new_attempt ? Start::new_attempt : Start::as_stored, done,
                        started);
  });
  is_running_ = opened.ok();
  open_letters(task);
  if (!opened) return note_failure(Phase::failed, opened.error());
  note([](TaskReport& report) { report.phase = Phase::open; });
}

void Holding::pause() {
  is_running_ = false;
  const auto notes = parts_.scheduler.awaited<std::vector<std::string>>(
      [this](const auto& done) { parts_.runner.pause(program_, done); });
  note([&](TaskReport& report) { report.notes = *notes; });
}

void Holding::end_run() {
  if (const std::shared_ptr<StreamJournal> own = journal()) own->fail(not_wanted());
  arrival_.reset();
  departure_.reset();
  pushed_.reset();
  is_running_ = false;
  if (std::exchange(is_with_runner_, false))
    static_cast<void>(parts_.scheduler.awaited<void>(
        [this](const auto& done) { parts_.runner.end(program_, [done] { done({}); }); }));
  const MutexLock lock(mutex_);
  journal_.reset();
  has_letters_ = is_held_paused_ = false;
  is_handed_over_ = false;
}

Result<void> Holding::drop_state() {
  end_run();
  held_.reset();
  if (kept_) {
    VARPULIS_CHECK(parts_.scheduler.awaited<void>(
        [this](const auto& done) { parts_.runner.remove(program_, kept_->number, done); }));
    VARPULIS_CHECK(parts_.ledger.change([this](Ledger::Contents& contents) { contents.programs.erase(program_); }));
    kept_.reset();
  }
  const MutexLock lock(mutex_);
  report_.reset();
  return {};
}

/// The coordinator stores the version when this worker reports that it is prepared, and then takes the proposal back.
void Holding::reload(const Task& task) {
  const bool is_proposed = task.proposal != 0 && task.proposal != last_proposal_;
  if (is_proposed) last_proposal_ = task.proposal;
  Task version = task;
  if (is_proposed) version.source = task.proposed_source;
  if (is_proposed && task.proposed_partitions != 0) version.partitions = task.proposed_partitions;
  struct Transaction {
    Done<void> kept;  // set once the version is prepared
    std::optional<Result<void>> result;
  };
  const auto transaction = std::make_shared<Transaction>();  // guarded by mutex_
  const auto keep = [this, transaction, proposal = task.proposal](Done<void> kept) {
    note([&](TaskReport& report) {
      report.prepared = proposal;
      transaction->kept = std::move(kept);
    });
    woken_->raise();
  };
  const auto done = [this, transaction](Result<void> result) {
    const MutexLock lock(mutex_);
    transaction->result = std::move(result);
    woken_->raise();
  };
  if (const Result<void> ready = parts_.prepare ? parts_.prepare(version) : Result<void>(); !ready) done(ready);
  else parts_.runner.reload(assignment_of(version), is_proposed ? hosting::Runner::Keep(keep) : nullptr, done);
  for (;; woken_->wait(ns_per_hour)) {
    const bool is_here = is_wanted(task);
    MutexLock lock(mutex_);
    if (transaction->result) break;
    if (!transaction->kept || (is_here && task_ && task_->proposal == task.proposal)) continue;
    const bool is_stored =
        is_here && task_ && task_->source == version.source && task_->partitions == version.partitions;
    const Done<void> kept = std::exchange(transaction->kept, nullptr);
    // Without the coordinator's word the version before must take no event: the other one may be the stored one.
    is_handed_over_ = !is_here;
    lock.unlock();
    if (!is_here) return end_run();
    kept(is_stored
             ? Result<void>()
             : Error(ErrorCode::unavailable, "the coordinator did not commit the new version. Hint: deploy it again"));
  }
  const Result<void>& result = *transaction->result;
  if (result) held_->source = version.source;
  if (result) held_->partitions = version.partitions;
  // The next start takes the stored version.
  if (!result && !is_proposed) end_run();
  if (!is_proposed) return;
  note([&](TaskReport& report) {
    report.concluded = task.proposal;
    report.reload_failure = result ? std::nullopt : std::optional(Failure::of(result.error()));
  });
}

}  // namespace varpulis::cluster
