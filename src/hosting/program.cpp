#include "hosting/program.h"

#include <algorithm>

#include "engine/epoch_size.h"
#include "hosting/crash_watch.h"
#include "hosting/in_doubt.h"
#include "hosting/program_sink.h"
#include "hosting/replicated_checkpoints.h"
#include "hosting/state_snapshots.h"
#include "live/backfill.h"
#include "live/identity.h"
#include "live/kept_events.h"
#include "live/recorded_checkpoints.h"
#include "live/sql_tables.h"
#include "live/task_plans.h"
#include "os/file_system.h"
#include "os/signals.h"
#include "runtime/tasks/task_failure.h"
#include "sema/input_settings.h"

namespace varpulis::hosting {
namespace {

constexpr std::int64_t claim_interval = 20 * ns_per_ms;
constexpr std::size_t unsafe_bytes_max = std::size_t{1} << 20U;  // on their way through the journal, at which others wait, too

}  // namespace

std::shared_ptr<letters::LetterJournal> letters_in(const std::string& directory,
                                                   std::shared_ptr<journal::ProgramJournal> journal, Clock& clock,
                                                   bool is_replicated) {
  const auto first_entry = [directory]() -> Result<std::uint64_t> {
    VARPULIS_TRY(const auto stored, live::CheckpointFolder(directory, checkpoints_name).latest_stored());
    return stored ? live::first_entry_of(stored->inputs) : std::uint64_t{1};
  };
  return std::make_shared<letters::LetterJournal>(
      std::move(journal), clock,
      letters::LetterJournal::Options{.path = directory + std::string(live::dead_letters_name),
                                      .is_replicated = is_replicated,
                                      .first_entry = first_entry});
}

Program::Program(Identity who, std::shared_ptr<const plan::Plan> plan, const Surroundings& surroundings)
    : Task(*who.group), who_(std::move(who)), surroundings_(surroundings) {
  account_.emplace(surroundings_.memory, who_.tenant, [this] { wake(); });
  snapshots_ =
      std::make_unique<StateSnapshots>(surroundings_.memory, *account_, [this](std::string_view text) { warn(text); });
  use(std::move(plan));
  const MutexLock lock(mutex_);
  is_replaced_ = surroundings_.opening == Opening::as_standby;
}

void Program::use(std::shared_ptr<const plan::Plan> plan) {
  if (plan->sources.empty()) expects_requests_ = true;
  plan_ = std::move(plan);
  if (alerts_) alerts_->use(plan_);
  if (role().reads_partitions) key_sampler_.emplace(*plan_, surroundings_.clock.now());
  trusts_clocks_ =
      role().reports_times() && std::ranges::all_of(plan_->sources, [this](const sema::BoundSource& source) {
        return sema::input_settings_of(source.connector, plan_->sources, plan_->input).trust_clocks;
      });
  has_connectors_ = !plan_->sources.empty() || !plan_->sinks.empty() || live::asks_others(*plan_);
  if (!plan_->sources.empty() || !plan_->sinks.empty()) account_->open_buffers();
}


Program::~Program() { end(); }

void Program::end() {
  surroundings_.executor.remove(*this);
  snapshots_->cancel();
  saver_.reset();
  if (state_ != State::stopped)
    stop(Error(ErrorCode::unavailable,
               fmt::format("pipeline {} has shut down. Hint: check its status with `varpulis pipelines`", who_.name)));
  // Callers of between_steps() still wait for their answers.
  const std::scoped_lock ended(after_end_);
  {
    const MutexLock lock(mutex_);
    has_ended_ = true;
    is_closing_ = false;
  }
  // Listeners to its results keep this object alive, while its successor needs the memory and the files.
  finish_state_reads();
  abandon_reload();
  cancel_backfill("the pipeline has stopped");
  backfilling_.reset();
  static_cast<void>(release_changes());
  drop_state();
  instance_.reset();
  if (dead_letters_) dead_letters_->detach();
  journal_.reset();
  account_.reset();
  do_asked();
}

Result<std::unique_ptr<Program>> Program::start(Identity who, std::shared_ptr<const plan::Plan> plan, const Surroundings& surroundings) {
  std::unique_ptr<Program> program(new Program(std::move(who), std::move(plan), surroundings));
  VARPULIS_CHECK(program->open());
  surroundings.executor.wake(*program);
  return program;
}

Result<void> Program::open() {
  if (!who_.folder.empty()) checkpoints_ = std::make_unique<live::CheckpointFolder>(who_.folder, checkpoints_name);
  if (Replica* const replica = surroundings_.tenure.replica.get()) {
    journal_ = replica->journal_over(surroundings_.journal->take(who_.number), [this] { wake(); });
    replicated_ = std::make_unique<ReplicatedCheckpoints>(*checkpoints_, *replica, who_.folder);
  } else if (surroundings_.journal != nullptr) {
    journal_ = surroundings_.journal->take(who_.number);
  }
  if (journal_ && checkpoints_)
    dead_letters_ = letters_in(who_.folder, journal_, surroundings_.clock, replicated_ != nullptr);
  if (surroundings_.alerts != nullptr) {
    alerts_.emplace(AlertSource{.id = who_.id, .name = who_.name, .tenant = who_.tenant},
                    AlertCollector::Surroundings{.outlet = *surroundings_.alerts,
                                                 .clock = surroundings_.clock,
                                                 .journal = journal_.get(),
                                                 .memory_limit = surroundings_.memory.limits().program});
    alerts_->use(plan_);
  }
  const Result<live::Past> past =
      journal_ && checkpoints_ ? live::look_back(who_.folder, surroundings_.release, *journal_) : live::Past();
  const Result<void> may_go_on = past ? judge(*past) : past.error();
  saver_ = std::make_unique<Saver>(surroundings_.savers, *who_.saving_group, [this] { wake(); });
  sink_ = std::make_unique<Sink>(*this);
  live::Instance::Options options = instance_options();
  if (past) past->set(*options.intake);
  const auto report = [this](Severity severity, std::string_view text) {
    if (severity == Severity::warning) warn(text);
    else tell(text);
  };
  const live::Instance::Surroundings around{.results = *sink_,
                                            .catalog = &surroundings_.catalog,
                                            .clock = &surroundings_.clock,
                                            .checkpoints = open_checkpoint_store(),
                                            .journal = journal_.get(),
                                            .dead_letters = dead_letters_.get(),
                                            .identity = who_.state_id,
                                            .generation = surroundings_.tenure.generation,
                                            .permissions = surroundings_.permissions,
                                            .tell = report,
                                            .routes = surroundings_.routes,
                                            .is_current = [this] { return is_current(); },
                                            .alerts = alerts_ ? &alerts_->outlets() : nullptr};
  VARPULIS_TRY(instance_, live::Instance::open(plan_, around, std::move(options)));
  if (checkpoints_) {
    using Idle = live::CrashNote::Idle;
    const bool was_idle = past && past->note && past->note->first == 0 && past->note->program == surroundings_.release;
    crash_note_.emplace(who_.folder, surroundings_.release, instance_->taking(),
                        was_idle ? Idle::once_more : Idle::first_time);
  }
  if (!may_go_on) stop(may_go_on.error(), past ? Cause{"crashed"} : Cause());
  return {};
}

live::CheckpointStore* Program::open_checkpoint_store() {
  if (!checkpoints_) return nullptr;
  live::CheckpointStore* const store = replicated_ ? replicated_.get() : checkpoints_.get();
  const std::string path = who_.folder + std::string(live::recording_name);
  if (!surroundings_.recent_input) {
    if (const std::error_code error = os::remove_file(path); error && !os::is_missing(error))
      tell(os::file_error("remove", path, error).message());
    return store;
  }
  // The journal and checkpoints need the last free space more than the recording does.
  const auto has_space = [disk = surroundings_.disk](std::uint64_t bytes) {
    return disk == nullptr || disk->free_bytes() >= bytes + 4 * DiskRoom::free_bytes_min;
  };
  recorded_ = std::make_unique<live::RecordedCheckpoints>(
      *store, *surroundings_.recent_input,
      live::RecordedCheckpoints::Options{
          .path = path, .has_space = has_space, .warn = [this](std::string_view text) { tell(text); }});
  return recorded_.get();
}

live::Instance::Options Program::instance_options() {
  live::Instance::Options options{.opens_sinks = true,
                                  .is_standby = surroundings_.opening == Opening::as_standby,
                                  .must_go_on = [this] { return must_answer(); }};
  options.partitions = {.count = surroundings_.tenure.tasks.count, .linker = tasks_};
  options.backfill = std::make_shared<live::Backfill>(surroundings_.tenure.awaits_backfill);
  if (alerts_) options.alert_gate = alerts_->gate();
  options.engine.seed = live::seed_of(who_.state_id);
  options.engine.owns_saved_state = true;  // whatever version has written it
  options.engine.function_limits.fuel = surroundings_.limits.fuel;
  options.engine.idle_timeout = surroundings_.limits.idle_timeout;
  options.engine.max_delay = surroundings_.limits.max_delay;
  // Tables grow by doubling, and other state needs memory too: eviction has to start well before the limit stops the pipeline.
  options.engine.memory_budget = surroundings_.memory.limits().program / 4;
  const auto write_aside = [this](std::function<Result<void>()> work) {
    return saver_->begin(
        [this, work = std::move(work), bytes = account_->bytes(), claimed = std::exchange(checkpoint_claim_, 0)] {
          return write_checkpoint(work, bytes, claimed);
        });
  };
  options.steps = {
      .epoch_size = engine::EpochSize::for_streams(plan_->stages.size()).at_most(engine::epoch_events_max(*plan_)),
      .answers_at_once = true,
      .is_live = true,
      .needs_whole_objects =
          [this](const plan::Plan& running) {
            // Rows of a task may be sampled on another member.
            return tasks_ || !samples_.empty() || live::may_keep_events(running) || live::may_show_events(running);
          },
      .checkpoint_interval = surroundings_.checkpoint_interval,
      .writer = write_aside,
      .take_snapshot = [this] { return take_checkpoint_snapshot(); },
      .before_epoch =
          [this](const data::Epoch& epoch) {
            meter_.look_at(epoch, plan_->projection);
            samples_.look_at(epoch);
            if (key_sampler_) key_sampler_->observe(epoch, surroundings_.clock.now());
            if (role().reports_times()) observe_times(epoch);
            if (role().gets_marks() && epoch.ticks > 0) count_requested_marks(epoch);
            if (alerts_) alerts_->begin_epoch(epoch, *instance_);
          },
      .after_checkpoint = [this](std::int64_t ns) { meter_.add_checkpoint(ns); },
      .may_save = [this] { return may_save(); }};
  live::Intake::Options& intake = options.intake.emplace();
  intake.input.idle_wait_ms = 0;
  intake.takes_requests = true;
  intake.recording = surroundings_.recent_input.get();
  intake.waiting_bytes_max =
      std::min<std::uint64_t>(intake.waiting_bytes_max, surroundings_.memory.limits().server / 32);
  intake.kept_bytes_max = unsafe_bytes_max;
  intake.pause_bytes = [&memory = surroundings_.memory] { return memory.intake_bytes(); };
  intake.prefetch_bytes = [this] {
    account_->open_buffers();  // a new version opens its sources before use()
    return account_->prefetch_bytes();
  };
  options.sink_buffer_bytes = [&memory = surroundings_.memory] { return memory.sink_bytes(); };
  intake.wake = [this] { wake(); };
  intake.holds_clock = [this] { return holds_clock(); };
  if (role().has_peers) intake.awaits_peers = [this] { return surroundings_.clock.now() < awaits_peers_until_; };
  return options;
}

/// Errors: the process would crash again with this program.
Result<void> Program::judge(const live::Past& past) {
  if (!past.note) return {};
  const std::string signal = os::termination_name(past.note->signal);
  if (!past.ends_again) {
    tell(fmt::format("the server previously crashed ({}) while running this pipeline", signal));
    return {};
  }
  if (past.note->signal == os::out_of_memory_termination) {
    return Error(ErrorCode::invalid_data,
                 fmt::format("the server ran out of memory twice while running {}. Hint: deploy a program that needs "
                             "less memory, or raise the memory limit, delete {}/ended-at and restart the server",
                             who_.name, who_.folder));
  }
  if (past.note->first == 0) {
    return Error(
        ErrorCode::invalid_data,
        fmt::format("the server crashed ({}) twice while running {}, and no specific event was the cause. Hint: "
                    "deploy a modified program, and report the crash as a bug",
                    signal, who_.name));
  }
  return Error(ErrorCode::invalid_data,
               fmt::format("the server crashed ({}) each time {} processed {}. Hint: deploy a modified program, or "
                           "stop the server and run "
                           "`varpulis state skip {}` to treat that input as a bad record",
                           signal, who_.name,
                           past.record.empty() ? fmt::format("journal entry {}", past.note->first)
                                               : fmt::format("the event `{}`", past.record),
                           who_.folder));
}

void Program::when_started(std::function<void(const Result<void>&)> done) {
  between_steps([this, done = std::move(done)] {
    if (state_ == State::running) return done({});
    if (state_ == State::stopped) return done(Error(ErrorCode::unavailable, failure()));
    to_be_told_.push_back(done);
  });
}

void Program::tell_start(const Result<void>& result) {
  for (const auto& done : std::exchange(to_be_told_, {})) done(result);
}

void Program::between_steps(std::function<void()> work) {
  bool has_ended = false;
  {
    const MutexLock lock(mutex_);
    asked_.push_back(std::move(work));
    has_ended = has_ended_;
  }
  if (!has_ended) return surroundings_.executor.wake(*this);
  const std::scoped_lock lock(after_end_);
  do_asked();
}

void Program::do_asked() {
  while (!reload_ || finish_reload()) {
    std::function<void()> work;
    {
      const MutexLock lock(mutex_);
      if (asked_.empty() || is_closing_) return;
      work = std::move(asked_.front());
      asked_.pop_front();
    }
    work();
  }
}

Program::Next Program::run() {
  const RunningHere running(crash_note_);
  const MemoryWatch::Step watched(surroundings_.memory_watch, who_.folder);
  do_asked();
  if (reload_) return {};
  finish_state_reads();
  if (request_claim_ > 0) account_->release(std::exchange(request_claim_, 0));
  {
    const MutexLock lock(mutex_);
    if (is_closing_) return {};
  }
  answer_budget();
  if (is_held_for_backfill()) return reload_ ? Next() : advance_backfill();
  Next due = check_tasks(step_or_stop());
  for (const Next other : {release_changes(), advance_backfill()}) {
    if (other && (!due || *other < *due)) due = other;
  }
  return due;
}

Program::Next Program::step_or_stop() {
  if (state_ != State::stopped) {
    const Result<Next> next = step();
    if (next) return *next;
    fail(next.error());
  }
  snapshots_->cancel();
  if (account_->verdict()) account_->release();
  else drop_state();
  return {};
}

void Program::fail(const Error& error) {
  const Cause verdict = account_ && error.code() == ErrorCode::limit_exceeded ? account_->cause() : Cause();
  const Error cause = tasks_ && !verdict.empty()
                          ? Error(error.code(), fmt::format("{}; or {}", error.message(), shuffle_memory_remedy))
                          : error;
  // Clients are to try again: the program is started anew when the disk has room.
  if (os::mentions_full_disk(cause.message())) stop(Error(ErrorCode::unavailable, cause.message()));
  else stop(cause, verdict);
  if (surroundings_.stopped) surroundings_.stopped(who_.id, cause);
}

Result<void> Program::resume() {
  if (!may_load()) return account_->verdict();
  VARPULIS_TRY(is_resumed_, instance_->resume());
  account_->release();
  restart_epoch_limit();
  if (surroundings_.opening == Opening::sources_first) {
    // Another version may keep less than the checkpoint has.
    scale_.reset();
    weigh_state(sizes());
  }
  estimate_state();
  for (const std::string& checkpoint : instance_->deployment().resumed().damaged)
    tell(fmt::format("skipped corrupt checkpoint {}", checkpoint));
  is_held_up_ = !is_resumed_;
  return is_resumed_ && surroundings_.opening == Opening::sources_first ? instance_->intake()->start() : Result<void>();
}

Result<Program::Next> Program::step() {
  if (!is_resumed_) VARPULIS_CHECK(resume());
  VARPULIS_CHECK(account_->verdict());
  if (!is_resumed_) return Next(surroundings_.clock.now() + claim_interval);
  if (instance_->is_standby()) return step_as_standby();
  live::Deployment& deployment = instance_->deployment();
  live::Intake& intake = *instance_->intake();
  if (alerts_) VARPULIS_CHECK(alerts_->begin_step(*instance_));
  if (const Next until = throttle()) {
    VARPULIS_CHECK(instance_->pass_on());
    return until;
  }
  const engine::Engine& engine = deployment.engine();
  const std::uint64_t before = engine.next_position(), events_before = engine.events();
  const codec::ReadCounts read_before = intake.counts();
  const std::int64_t begun = surroundings_.clock.now();
  deployment.engine().observe_stages(samples_.is_wanted(begun) ? &samples_ : nullptr);
  sink_->timer().start();
  const Result<live::Deployment::Step> step = instance_->step();
  is_held_up_ = step && *step == live::Deployment::Step::held_up;
  note_buffers();
  if (is_held_up_) return deployment.wakes_at();
  const bool has_gone_on = engine.next_position() != before;
  // The requests of a discarded epoch must not be answered as if it had no results.
  if (!has_gone_on) VARPULIS_CHECK(engine.check());
  note_time(surroundings_.clock.now() - begun, engine.next_position() - before);
  const std::uint64_t events = engine.events() - events_before;
  if (role().gets_marks() ? events > 0 : has_gone_on)
    meter_.add_step(static_cast<double>(surroundings_.clock.now() - begun) / static_cast<double>(ns_per_s));
  // What the journal gives again was counted when it came, and events that were handed over are counted by their route.
  const std::uint64_t requested = request_events() - std::exchange(requested_marks_, 0);
  if (intake.has_started()) brought_ += events - requested;
  bad_records_ += intake.counts().bad_records - read_before.bad_records;
  for (const std::string& warning : live::first_input_faults(*plan_, intake, read_before)) warn(warning);
  give_results();
  if (!step) return step.error();
  VARPULIS_CHECK(check_limits());
  if (intake.has_started() && state_.exchange(State::running) == State::starting) {
    recovered_ = {.saved_events = deployment.resumed().after,
                  .journalled_events = deployment.events(),
                  .damaged = deployment.resumed().damaged};
    hold_clock_after_failover();
    await_peers(true);  // until the time keeper knows their state
    tell_start({});
  }
  if (has_gone_on) {
    worked_at_ = begun;
    return Next(Task::at_once);
  }
  refuse_stuck_requests();
  const Next due = deployment.wakes_at(), look = look_when_at_rest();
  return due && (!look || *due < *look) ? due : look;
}

/// Until when its quota lets it take nothing; none: it goes on. Time stands still for it, so that nothing seems to be missing that only waits.
Program::Next Program::throttle() {
  if (!surroundings_.allow || plan_->sources.empty()) return {};
  if (live::reader_role(plan_) != nullptr) return {};  // its tasks count the events, and apply backpressure
  const std::int64_t now = surroundings_.clock.now();
  if (now >= throttled_until_) {
    const Allowance allowance = surroundings_.allow(std::exchange(brought_, 0));
    if (!allowance.why.empty() && allowance.why != told_throttle_) tell(told_throttle_ = allowance.why);
    instance_->deployment().set_positions_max(std::min(epoch_limit_.positions(), allowance.events_max));
    // The request that deployed it waits until it has started.
    if (instance_->intake()->has_started()) throttled_until_ = now + allowance.wait_ns;
  }
  if (now >= throttled_until_) return {};
  return std::min(throttled_until_, instance_->looks_at().value_or(INT64_MAX));
}

void Program::restart_epoch_limit() {
  epoch_limit_ = {};
  instance_->deployment().set_positions_max(epoch_limit_.positions());
}

void Program::note_time(std::int64_t elapsed, std::uint64_t positions) {
  if (positions > 0) sink_->timer().stop();  // the epochs of a standby do not reach the sink
  const bool has_round_trips = tasks_ || !plan_->lookups.empty();
  epoch_limit_.observe({.positions = positions, .elapsed_ns = elapsed, .cpu_ns = sink_->timer().used()},
                       has_round_trips ? EpochLimit::remote_slice : EpochLimit::local_slice);
  instance_->deployment().set_positions_max(epoch_limit_.positions());
}

void Program::close(std::function<void(Result<void>)> done) {
  between_steps([this, done = std::move(done)] {
    if (state_ == State::stopped) return done({});
    {
      const MutexLock lock(mutex_);
      is_closing_ = true;
    }
    snapshots_->cancel();
    // Many programs close together, and each waits for the disk.
    static_cast<void>(saver_->begin([this, done] {
      const RunningHere running(crash_note_);
      const Result<void> closed = write_checkpoint([this] { return save_last(); }, account_->bytes(), UINT64_MAX);
      stop(closed ? Error(ErrorCode::unavailable,
                          fmt::format("{} was stopped. Hint: check its status with `varpulis pipelines`", who_.name))
                  : closed.error());
      {
        const MutexLock lock(mutex_);
        is_closing_ = false;
      }
      done(closed);
      return closed;
    }));
  });
}

void Program::stop(const Error& cause, Cause known) {
  known.message = cause.message();
  if (os::mentions_full_disk(known.message)) known.code = "disk_full";
  else if (runtime::mentions_task_failure(known.message)) known.code = "task_unavailable";
  std::deque<Request> requests;
  {
    const MutexLock lock(mutex_);
    failure_ = cause;
    stop_cause_ = std::move(known);
    requests = std::exchange(requests_, {});
  }
  state_ = State::stopped;
  tell(cause.message());
  // Others must not send into the void.
  crash_note_.reset();
  if (instance_) instance_->close_input();
  for (Request& request : requests) request.done(in_doubt(cause));
  tell_start(Error(ErrorCode::unavailable, cause.message()));
}

Cause Program::stop_cause() const {
  const MutexLock lock(mutex_);
  return stop_cause_;
}

void Program::write_dead_letters() {
  if (instance_) instance_->write_dead_letters();
}

Numbers Program::numbers() {
  const bool has_state = instance_ && instance_->has_state();
  Numbers numbers{.engine = has_state ? instance_->engine().statistics() : last_statistics_,
                  .read = {},
                  .input = {},
                  .sinks = instance_ ? instance_->sink_statistics() : std::vector<live::SinkStatistics>(),
                  .measured = meter_.measured(),
                  .plan = plan_};
  if (account_ && has_state) numbers.memory = account_->pressure(numbers.engine, surroundings_.clock.now());
  if (numbers.memory) {
    numbers.memory->is_shuffled = tasks_ != nullptr;
    if (role().reads_partitions || role().is_hashed) numbers.memory->task = who_.name;
  }
  if (checkpoints_ && has_state)
    numbers.checkpoint_age =
        surroundings_.clock.now() - instance_->deployment().unsaved_since().value_or(surroundings_.clock.now());
  {
    const MutexLock lock(mutex_);
    numbers.queue_pressure = static_cast<double>(requests_.size()) / static_cast<double>(requests_max);
  }
  live::Intake* const intake = instance_ ? instance_->intake() : nullptr;
  if (intake == nullptr) return numbers;
  numbers.read = intake->counts();
  numbers.input = intake->statistics();
  if (role().gets_marks()) omit_marks(numbers.input);
  if (key_sampler_) numbers.key_samples = key_sampler_->samples(surroundings_.clock.now());
  numbers.quality = instance_->source_quality();
  numbers.columns = instance_->column_samples();
  return numbers;
}

Result<Sample> Program::sample(const std::string& name) {
  const auto is_stream = [&name](const plan::Stage& stage) { return stage.name == name; };
  if (std::ranges::none_of(plan_->stages, is_stream) && plan_->projection.find(name) == nullptr)
    return Error(
        ErrorCode::not_found,
        fmt::format("pipeline {} has no stream or input event type named `{}`. Hint: use a name from its program",
                    who_.name, name));
  return samples_.ask(name, surroundings_.clock.now());
}

void Program::give(Results results, std::string recent) {
  results.program = who_.id.substr(0, who_.id.find('#'));  // of a source task: its pipeline
  const auto shared = std::make_shared<const Results>(std::move(results));
  ResultsPtr shown = shared;
  if (!recent.empty()) shown = std::make_shared<const Results>(Results{.text = std::move(recent)});
  results_.give(shown);
  if (who_.owner == nullptr) return;
  // In a cluster listeners outlive the machine, and have had most of what the journal gives again: they hear how much it is.
  const bool is_replayed = surroundings_.tenure.generation > 0 && state_ == State::starting &&
                           shared->kind != Results::Kind::note && !instance_->intake()->has_started();
  who_.owner->give(
      is_replayed ? std::make_shared<const Results>(Results{
                        .kind = Results::Kind::skipped, .text = {}, .count = shared->count, .program = shared->program})
                  : shared);
}

void Program::warn(std::string_view text) {
  tell(text);
  if (surroundings_.warned) surroundings_.warned(who_.id, text);
}

void Program::tell(std::string_view text) { give({.kind = Results::Kind::note, .text = std::string(text)}); }

}  // namespace varpulis::hosting
