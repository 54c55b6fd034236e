#include "hosting/local_worker.h"

#include <condition_variable>

#include "hosting/connector_check.h"
#include "hosting/local_transfer.h"
#include "live/route_plan.h"
#include "live/source_partitions.h"
#include "live/task_plans.h"
#include "plan/state_parts.h"
#include "plan/time_marks.h"

namespace varpulis::hosting {
namespace {

constexpr std::chrono::seconds requests_patience{5};  // of a pause

std::shared_ptr<const std::vector<std::string>> stream_names_of(const plan::Plan& plan) {
  auto names = std::make_shared<std::vector<std::string>>();
  for (const plan::Stage& stage : plan.stages) names->push_back(stage.name);
  return names;
}

/// Call it before the pipeline's thread uses the plan.
std::shared_ptr<const std::vector<state::BlobName>> state_parts_of(const plan::Plan& plan) {
  return std::make_shared<const std::vector<state::BlobName>>(plan::state_parts(plan));
}

Error paused_error(const Program& program) {
  return {ErrorCode::cancelled, fmt::format("{} is paused. Hint: start it with `varpulis resume`", program.who().name)};
}

/// Replaces the program's sources by the input of one part of the pipeline.
Result<std::shared_ptr<const plan::Plan>> with_input_of(const Assignment& part,
                                                        std::shared_ptr<const plan::Plan> plan) {
  if (!part.has_stateful_tasks) return plan;
  if (!part.is_hashed || !part.task) return live::with_source_share(*plan, part.task, part.partitions);
  const live::HashedPart hashed{.pipeline = part.id.substr(0, part.id.find('#')),
                                .tasks = part.partitions,
                                .readers = part.readers,
                                .index = *part.task};
  return live::hashed_part_plan(std::move(plan), hashed);
}

}  // namespace

Error LocalWorker::not_here(std::string_view id) {
  return {
      ErrorCode::unavailable,
      fmt::format("pipeline {} is not running. Hint: check its status for the cause with `varpulis pipelines`", id)};
}

/// Counts the requests that a program has not answered yet. A pause lets them finish: the journal may have their events
/// already, so a client that was refused and sends them again would have them counted twice.
class LocalWorker::Gate {
 public:
  /// False: it is closed.
  [[nodiscard]] bool enter() {
    const MutexLock lock(mutex_);
    if (is_closed_) return false;
    ++inside_;
    return true;
  }
  void leave() {
    const MutexLock lock(mutex_);
    if (--inside_ == 0 && is_closed_) emptied_.notify_all();
  }
  /// Waits until all have left, or so long.
  void close(std::chrono::seconds patience) {
    MutexLock lock(mutex_);
    is_closed_ = true;
    emptied_.wait_for(lock, patience, [this]() VARPULIS_REQUIRES(mutex_) { return inside_ == 0; });
  }
  [[nodiscard]] bool is_closed() const { return is_closed_; }

 private:
  Mutex mutex_;
  std::condition_variable emptied_;
  std::size_t inside_ VARPULIS_GUARDED_BY(mutex_) = 0;
  std::atomic<bool> is_closed_ = false;
};

LocalWorker::LocalWorker(Host& host, Clock& clock, Options options)
    : host_(host), clock_(clock), options_(std::move(options)) {}

LocalWorker::~LocalWorker() {
  ends_soon_ = true;
  drain();
  // They answer what they were asked while the queues are still there.
  for (const Reported& each : report()) end_now(each.id);
  drain();
}

void LocalWorker::prepare_close() {
  ends_soon_ = true;
  for (const std::shared_ptr<Program>& program : host_.programs()) program->prepare_close();
}

LocalWorker::Closed LocalWorker::close(std::int64_t time) {
  Closed closed;
  closed.is_done = host_.close(time, closed.errors);
  for (const std::shared_ptr<Program>& program : host_.programs()) {
    for (const std::string& rows : program->undelivered()) {
      closed.undelivered.push_back(fmt::format("{}: {}", program->who().name, rows));
    }
  }
  return closed;
}

LocalWorker::Run LocalWorker::run_of(std::string_view id) const {
  const MutexLock lock(mutex_);
  const auto found = entries_.find(id);
  return found == entries_.end() ? Run() : found->second.run;
}

Result<LocalWorker::Run> LocalWorker::unpaused(std::string_view id) const {
  Run run = run_of(id);
  if (!run.program) return not_here(id);
  if (run.gate->is_closed()) return paused_error(*run.program);
  return run;
}

std::string LocalWorker::owner_of(std::string_view id) const {
  const MutexLock lock(mutex_);
  const auto found = entries_.find(id);
  return found == entries_.end() ? std::string(id) : found->second.owner;
}

Status LocalWorker::status_of(const Run& run) {
  const Program& program = *run.program;
  Status status{.run = run.number,
                .events = program.events(),
                .outputs = program.outputs(),
                .bad_records = program.bad_records(),
                .streams = run.streams};
  // In this order: a pause closes the gate first, and stops the program then.
  const Program::State state = program.state();
  if (run.gate->is_closed()) {
    status.state = Status::State::paused;
  } else if (state == Program::State::stopped) {
    status.state = Status::State::stopped;
    status.failure = program.stop_cause();
  } else {
    status.state = state == Program::State::running ? Status::State::running : Status::State::starting;
    status.is_taking_up = program.is_taking_up();
    status.stall = program.stall();
    status.degradation = program.degradation();
  }
  return status;
}

std::optional<Status> LocalWorker::status(std::string_view id) const {
  const Run run = run_of(id);
  return run.program ? std::optional(status_of(run)) : std::nullopt;
}

std::vector<Reported> LocalWorker::report() const {
  std::vector<Run> runs;
  {
    const MutexLock lock(mutex_);
    for (const auto& [id, entry] : entries_) {
      if (entry.run.program) runs.push_back(entry.run);
    }
  }
  std::vector<Reported> all;
  all.reserve(runs.size());
  for (const Run& run : runs) {
    all.push_back({.id = run.program->who().id, .number = run.program->who().number, .status = status_of(run)});
  }
  return all;
}

Shortage LocalWorker::shortage() const {
  Shortage shortage;
  if (host_.disk_room() != nullptr && host_.disk_room()->is_full()) shortage.disk = DiskRoom::refusal();
  if (host_.memory().is_short()) shortage.memory = MemoryBudget::refusal();
  return shortage;
}

WorkerNumbers LocalWorker::own_numbers() const {
  const MemoryBudget& memory = host_.memory();
  WorkerNumbers numbers{.memory_bytes = memory.used(),
                        .memory_bytes_max = memory.limits().server,
                        .stopped_for_memory = memory.stopped()};
  if (const journal::Journal* const journal = host_.journal()) numbers.journal = journal->statistics();
  if (const DiskRoom* const disk = host_.disk_room()) {
    numbers.disk = {.free_bytes = disk->free_bytes(), .is_full = disk->is_full()};
  }
  return numbers;
}

Result<std::shared_ptr<const plan::Plan>> LocalWorker::plan_of(const Assignment& program) const {
  Result<std::shared_ptr<const plan::Plan>> plan = program.plan ? program.plan : options_.compile(program);
  if (plan) plan = with_input_of(program, *plan);
  const std::vector<live::RouteSpec> routes = options_.routes_of ? options_.routes_of(program) : program.routes;
  if (plan && !routes.empty()) {
    plan = live::with_routes(**plan, routes, [&](const std::string& source) {
      return options_.compile({.id = {}, .name = program.name, .owner = program.owner, .source = source});
    });
  }
  if (!plan || !program.is_independent || !program.task || *program.task >= program.partitions) return plan;
  auto marked = std::make_shared<plan::Plan>(**plan);
  plan::add_peer_marks(*marked);
  return std::shared_ptr<const plan::Plan>(std::move(marked));
}

void LocalWorker::start(Assignment program, Start how, Done<void> opened, Done<Recovery> started) {
  const std::string owner = program.owner;
  {
    const MutexLock lock(mutex_);
    entries_[program.id].owner = owner;
  }
  chores_.add(owner, [this, program = std::move(program), how, opened = std::move(opened),
                      started = std::move(started)] { start_now(program, how, opened, started); });
}

void LocalWorker::start_now(const Assignment& program, Start how, const Done<void>& opened, Done<Recovery> started) {
  Run run = run_of(program.id);
  std::optional<live::StopNote> crash;
  // Unless the new attempt succeeds, what was noted of a crash stays.
  const auto with_blame = [this, id = program.id](const std::optional<live::StopNote>& note, const Error& error) {
    const Result<void> noted = note ? host_.blame(id, *note) : Result<void>();
    return noted ? error : Error(error.code(), fmt::format("{}; {}", error.message(), noted.error().message()));
  };
  if (!run.program || !status_of(run).is_active()) {
    end_now(program.id);
    if (how == Start::new_attempt) crash = host_.forgive(program.id);
    Result<std::shared_ptr<Program>> made = open(program, how);
    if (!made) return opened(with_blame(crash, made.error()));
    run.program = std::move(*made);
  }
  opened({});
  // Without a share in the program, which would otherwise end on its own thread.
  run.program->when_started(
      [own = run.program.get(), crash, with_blame, started = std::move(started)](const Result<void>& result) {
        if (!result) return started(with_blame(crash, result.error()));
        started(own->recovered());
      });
}

Result<std::shared_ptr<Program>> LocalWorker::open(const Assignment& program, Start how) {
  Result<std::shared_ptr<const plan::Plan>> plan = program.plan;
  if (program.plan) plan = plan_of(program);
  else VARPULIS_CHECK(host_.prepare(program.id, [&] { plan = plan_of(program); }));
  if (!plan) return plan.error();
  StateParts parts = state_parts_of(**plan);
  VARPULIS_TRY(std::shared_ptr<Program> started,
               host_.start(program.owner, program.id, program.name, program.number, *plan,
                           how == Start::new_attempt ? Opening::sources_first : Opening::plain,
                           {.generation = program.generation,
                            .replica = program.replica,
                            .awaits_backfill = program.awaits_backfill,
                            .tasks = host_.tasks_of(program),
                            .role = TaskRole::of(program)}));
  add_run(program, **plan, std::move(parts), started);
  return started;
}

void LocalWorker::add_run(const Assignment& assigned, const plan::Plan& plan, StateParts parts,
                          std::shared_ptr<Program> program) {
  Run run{.program = std::move(program), .gate = std::make_shared<Gate>(), .streams = stream_names_of(plan)};
  run.parts = std::move(parts);
  run.has_source_tasks = assigned.has_stateful_tasks && !assigned.task;
  const MutexLock lock(mutex_);
  run.number = ++runs_;
  Entry& entry = entries_[run.program->who().id];
  entry.owner = assigned.owner;
  entry.letters = run.program->dead_letters();
  entry.run = std::move(run);
}

Result<std::unique_ptr<StateExport>> LocalWorker::export_state(const Assignment& program,
                                                               StateExport::Purpose purpose) {
  return open_export({.host = host_, .clock = clock_, .ends_soon = ends_soon_}, program, purpose);
}

Result<std::unique_ptr<StateImport>> LocalWorker::import_state(Assignment program, StateImport::Purpose purpose) {
  if (purpose == StateImport::Purpose::move) { VARPULIS_TRY(program.plan, plan_of(program)); }
  const StateParts parts = program.plan ? state_parts_of(*program.plan) : nullptr;
  auto adopt = [this, program, parts](std::shared_ptr<Program> standby) {
    add_run(program, *program.plan, parts, std::move(standby));
  };
  return open_import({.host = host_, .clock = clock_, .ends_soon = ends_soon_}, std::move(program), purpose,
                     std::move(adopt));
}

Result<void> LocalWorker::renew_row_numbers(const std::string& id) {
  live::CheckpointFolder checkpoints(host_.folder_of(id), checkpoints_name);
  VARPULIS_CHECK(hosting::renew_row_numbers(checkpoints));
  return {};
}

void LocalWorker::check(Assignment program, Done<void> done) {
  // Routes are not part of a version, and are opened only by a running pipeline.
  program.id.clear();
  program.routes.clear();
  if (program.is_hashed) program.has_stateful_tasks = false;  // no single part has all connectors
  const auto try_out = [this](const Assignment& version) -> Result<void> {
    VARPULIS_TRY(const std::shared_ptr<const plan::Plan> plan, plan_of(version));
    return check_connectors(*plan, host_.catalog(), clock_, host_.options().permissions);
  };
  const std::string owner = program.owner;
  chores_.add(owner, [try_out, program = std::move(program), done = std::move(done)] { done(try_out(program)); });
}

void LocalWorker::reload(Assignment program, Keep keep, Done<void> done) {
  const std::string owner = program.owner;
  chores_.add(owner, [this, program = std::move(program), keep = std::move(keep), done = std::move(done)] {
    reload_now(program, keep, done);
  });
}

void LocalWorker::reload_now(const Assignment& program, Keep keep, Done<void> done) {
  const Result<Run> run = unpaused(program.id);
  if (!run) return done(run.error());
  const Result<std::shared_ptr<const plan::Plan>> plan = plan_of(program);
  if (!plan) return done(plan.error());
  auto reloaded = [this, id = program.id, number = run->number, streams = stream_names_of(**plan),
                   parts = state_parts_of(**plan),
                   done = std::move(done)](const Result<std::vector<plan::StreamChange>>& changes) {
    if (!changes) return done(changes.error());
    MutexLock lock(mutex_);
    const auto found = entries_.find(id);
    if (found != entries_.end() && found->second.run.number == number) {
      found->second.run.streams = streams;
      found->second.run.parts = parts;
    }
    lock.unlock();
    done({});
  };
  run->program->reload(*plan, std::move(keep), std::move(reloaded), host_.tasks_of(program), program.source);
}

void LocalWorker::pause(const std::string& id, std::function<void(std::vector<std::string>)> done) {
  chores_.add(owner_of(id), [this, id, done = std::move(done)] { begin_pause(id, done); });
}

void LocalWorker::begin_pause(const std::string& id, std::function<void(std::vector<std::string>)> done) {
  const Result<Run> run = unpaused(id);
  if (!run) return done({});
  run->program->prepare_close();
  run->gate->close(requests_patience);
  {
    const MutexLock lock(mutex_);
    entries_[id].pausing = std::move(done);
  }
  run->program->close([this, id, owner = owner_of(id), number = run->number](const Result<void>& closed) {
    chores_.add(owner, [this, id, number, closed] { end_pause(id, number, closed); });
  });
}

void LocalWorker::end_pause(const std::string& id, std::uint64_t run, const Result<void>& closed) {
  MutexLock lock(mutex_);
  const auto found = entries_.find(id);
  if (found == entries_.end() || found->second.run.number != run) return;  // end_now() has answered
  const std::shared_ptr<Program> program = found->second.run.program;
  const auto done = std::exchange(found->second.pausing, nullptr);
  lock.unlock();
  std::vector<std::string> notes = program->undelivered();
  if (!closed) notes.push_back(closed.error().message());
  host_.end(id);
  done(std::move(notes));
}

void LocalWorker::end_now(const std::string& id) {
  Run run;
  std::function<void(std::vector<std::string>)> pausing;
  {
    const MutexLock lock(mutex_);
    if (const auto found = entries_.find(id); found != entries_.end()) {
      run = std::exchange(found->second.run, {});
      pausing = std::exchange(found->second.pausing, nullptr);
    }
  }
  host_.end(id);
  close_letters(id);
  if (pausing) pausing({});
}

void LocalWorker::end(const std::string& id, std::function<void()> done) {
  chores_.add(owner_of(id), [this, id, done = std::move(done)] {
    end_now(id);
    done();
  });
}

void LocalWorker::remove(const std::string& id, std::uint32_t number, Done<void> done) {
  chores_.add(owner_of(id), [this, id, number, done = std::move(done)] {
    // Another program may have got the id since this one was removed.
    if (const Run run = run_of(id); run.program && run.program->who().number != number) return done({});
    end_now(id);
    const Result<void> removed = host_.remove(id, number);
    {
      const MutexLock lock(mutex_);
      entries_.erase(id);
    }
    done(removed);
  });
}

void LocalWorker::take(std::string_view id, const std::vector<std::string_view>& events, const live::RequestKeys& keys,
                       Done<Taken> done, const Lend& lend) {
  Run run = run_of(id);
  if (!run.program) return done(not_here(id));
  if (run.has_source_tasks) {
    return done(
        Error(ErrorCode::invalid_argument,
              fmt::format("{} does not accept events through the API, because its tasks read their own input "
                          "partitions. Hint: publish the events to the source, or deploy without `partitioned_by`",
                          run.program->who().name)));
  }
  if (!run.gate->enter()) return done(paused_error(*run.program));
  auto leave = [gate = std::move(run.gate), done = std::move(done)](Result<Taken> answer) {
    done(std::move(answer));
    gate->leave();
  };
  run.program->take(events, std::move(leave), lend, keys);
}

void LocalWorker::dispatch(Calls::Pending pending) {
  std::visit([this](auto& each) { this->answer(std::move(each.first), std::move(each.second)); }, pending);
}

void LocalWorker::answer(const SnapshotCall& request, Done<Snapshot> done) {
  const Result<Run> run = unpaused(request.program);
  if (!run) return done(run.error());
  run->program->between_steps([own = run->program.get(), done = std::move(done)] { own->snapshot(done); });
}

void LocalWorker::answer(RestoreCall request, Done<std::uint64_t> done) {
  const Result<Run> run = unpaused(request.program);
  if (!run) return done(run.error());
  run->program->when_changeable(
      [own = run->program.get(), snapshot = std::move(request.snapshot), done = std::move(done)] {
        if (const Result<void> restored = own->restore(snapshot); !restored) return done(restored.error());
        done(own->numbers().engine.events);
      });
}

void LocalWorker::answer(const NumbersCall& request, Done<Numbers> done) {
  const Run run = run_of(request.program);
  if (!run.program) return done(not_here(request.program));
  run.program->between_steps([own = run.program.get(), done = std::move(done)] { done(own->numbers()); });
}

void LocalWorker::answer(const RecentCall& request, const Done<Recent>& done) {
  const Run run = run_of(request.program);
  if (!run.program) return done(not_here(request.program));
  const ResultFeed& feed = run.program->results();
  done(Recent{.results = feed.last(Results::Kind::events),
              .alerts = feed.last(Results::Kind::alert),
              .notes = feed.last(Results::Kind::note)});
}

void LocalWorker::answer(StartBackfillCall request, Done<BackfillStatus> done) {
  const std::string owner = owner_of(request.program);
  chores_.add(owner, [this, owner, request = std::move(request), done = std::move(done)] {
    const Result<Run> run = unpaused(request.program);
    if (!run) return done(run.error());
    const auto plan =
        plan_of({.id = request.program, .name = run->program->who().name, .owner = owner, .source = request.source});
    if (!plan) return done(plan.error());
    Program::BackfillRequest backfill{
        .id = request.id, .source = request.source, .plan = *plan, .from = request.from, .streams = request.streams};
    run->program->when_changeable(
        [own = run->program.get(), backfill = std::move(backfill), done] { done(own->start_backfill(backfill)); });
  });
}

void LocalWorker::answer(const BackfillStatusCall& request, Done<BackfillStatus> done) {
  const Result<Run> run = unpaused(request.program);
  if (!run) return done(run.error());
  run->program->between_steps([own = run->program.get(), done = std::move(done)] { done(own->backfill_status()); });
}

/// The feed of the owner outlives its programs, so that a follower misses nothing of a new start.
ResultFeed::Subscription LocalWorker::follow(std::string_view owner, std::string id, ResultFeed::Listener listener) {
  return host_.results_of(owner).listen(only_of(std::move(id), std::move(listener)));
}

}  // namespace varpulis::hosting
