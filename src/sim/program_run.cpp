#include "sim/program_run.h"

#include "cluster/wire.h"
#include "hosting/in_doubt.h"
#include "hosting/replica.h"
#include "hosting/transfer.h"
#include "live/source_partitions.h"
#include "os/file_system.h"
#include "plan/time_marks.h"
#include "sim/site.h"

namespace varpulis::sim {
namespace {

Result<live::Checkpoint> checkpoint_of(std::string_view bytes) {
  VARPULIS_TRY(auto parts, cluster::wire_value<std::vector<std::string>>(bytes));
  if (parts.size() != 3) return Error(ErrorCode::invalid_data, "the checkpoint is damaged");
  live::Checkpoint checkpoint{.inputs = {}, .engine = std::move(parts[2]), .outputs = {}};
  VARPULIS_CHECK(live::read_places(parts[0], parts[1], checkpoint));
  return checkpoint;
}

/// As hosting::LocalWorker::plan_of(), without readers.
std::shared_ptr<const plan::Plan> assigned_plan(Plans& plans, const hosting::Assignment& program) {
  if (!program.has_stateful_tasks) return plans.of(program.source);
  plan::Plan own = *plans.of(program.source);
  if (program.is_independent && program.task) plan::add_peer_marks(own);
  return live::with_source_share(own, program.task, program.partitions);
}

}  // namespace

std::uint64_t first_entry_of(std::string_view checkpoint) {
  return live::first_entry_of(checkpoint_of(checkpoint).value().inputs);
}

/// As hosting::ReplicatedCheckpoints: first the folder, then the replica.
class ProgramRun::Checkpoints final : public live::CheckpointStore {
 public:
  explicit Checkpoints(ProgramRun& run) : run_(run), folder_(run.premises_.folder) {}

  Result<void> save(const live::Checkpoint& checkpoint) override {
    World& world = run_.process_.world();
    live::Checkpoint places{.inputs = {}, .engine = {}, .outputs = checkpoint.outputs};
    const auto has_alerts = [](const live::OutputPlace& place) { return place.sink == live::stored_alerts_place; };
    if (world.lacks(run_.is_pausing_ ? Rule::last_checkpoint_has_alerts : Rule::periodic_checkpoints_have_alerts))
      std::erase_if(places.outputs, has_alerts);
    const std::string bytes = cluster::wire_bytes(
        std::vector{live::inputs_bytes(checkpoint), live::outputs_bytes(places), checkpoint.engine});
    const std::uint64_t first_entry = live::first_entry_of(checkpoint.inputs);
    VARPULIS_CHECK(reach(folder_, run_.process_, true));
    folder_.checkpoints[run_.program_.id] = bytes;
    world.trace(run_.process_.machine(), "{} saves from entry {}", run_.program_.id, first_entry);
    world.count("checkpoints");
    if (std::ranges::any_of(places.outputs, has_alerts)) world.count("checkpoints with alerts");
    if (!run_.program_.replica) return {};
    const std::string letters = folder_.letters[run_.program_.id].text;
    return run_.program_.replica->keep(
        {.bytes = state::StoredBytes::of(bytes), .first_entry = first_entry, .letters = letters});
  }
  Result<std::optional<live::Checkpoint>> latest(std::vector<std::string>& /*damaged*/) override {
    VARPULIS_CHECK(reach(folder_, run_.process_, false));
    const auto found = folder_.checkpoints.find(run_.program_.id);
    if (found == folder_.checkpoints.end()) return std::optional<live::Checkpoint>();
    VARPULIS_TRY(live::Checkpoint checkpoint, checkpoint_of(found->second));
    return std::optional(std::move(checkpoint));
  }

 private:
  ProgramRun& run_;
  StateFolder& folder_;
};

/// As hosting::Program::Sink, for `.alert` alone. Rows are watched at their sinks.
class ProgramRun::AlertSink final : public engine::OutputSink, public catalog::AlertLifecycleObserver {
 public:
  explicit AlertSink(hosting::AlertCollector& collector) : collector_(collector) {}

  void alert_origin(const catalog::AlertOrigin& origin) override { origin_ = origin; }
  void alert_lifecycle(std::string_view stream, const catalog::AlertLifecycle& lifecycle,
                       std::string_view message) override {
    if (lifecycle.resolves) collector_.alert(stream, origin_, lifecycle, message);
    else lifecycle_ = lifecycle;
  }
  void alert(std::string_view stream, std::string_view message, std::string_view /*webhook*/) override {
    collector_.alert(stream, origin_, std::exchange(lifecycle_, {}), message);
  }
  void end_epoch(const engine::HandedOut& /*so_far*/) override { collector_.end_epoch(); }

  void output(const data::Rows& /*rows*/, std::size_t /*begin*/, std::size_t /*count*/) override {}
  void print(std::string_view /*line*/) override {}
  void log(catalog::LogLevel /*level*/, std::string_view /*stream*/, std::string_view /*line*/) override {}
  void warning(std::string_view /*stream*/, std::string_view /*message*/) override {}
  void write(std::size_t /*sink*/, const data::Rows& /*rows*/, std::size_t /*begin*/, std::size_t /*count*/) override {}

 private:
  hosting::AlertCollector& collector_;
  catalog::AlertOrigin origin_;
  catalog::AlertLifecycle lifecycle_;
};

ProgramRun::ProgramRun(const Premises& premises, hosting::Assignment program, bool is_standby)
    : premises_(premises),
      process_(premises.process),
      program_(std::move(program)),
      woken_(process_.signal()),
      status_{.streams = std::make_shared<const std::vector<std::string>>()},
      takes_requests_(!is_standby) {}

ProgramRun::~ProgramRun() = default;

std::shared_ptr<ProgramRun> ProgramRun::start(const Premises& premises, hosting::Assignment program, bool is_standby) {
  std::shared_ptr<ProgramRun> run(new ProgramRun(premises, std::move(program), is_standby));
  if (const Result<void> opened = run->open(); !opened) run->stop(opened.error());
  premises.process.spawn([run] { run->live(); });
  return run;
}

Result<void> ProgramRun::open() {
  World& world = process_.world();
  world.trace(process_.machine(), "{} opens as generation {}{}", program_.id, program_.generation,
              takes_requests_ ? "" : ", a standby");
  std::unique_ptr<journal::ProgramJournal> local = premises_.shared.take(program_.number);
  journal_ = program_.replica ? program_.replica->journal_over(std::move(local), [this] { wake(); }) : std::move(local);
  letters_.emplace(journal_, process_,
                   letters::LetterJournal::Options{.path = program_.id,
                                                   .is_replicated = program_.replica != nullptr,
                                                   .file = letters_of(premises_.folder, process_, program_.id)});
  alerts_.emplace(
      hosting::AlertSource{.id = program_.id, .name = program_.id, .tenant = Site::only_tenant},
      hosting::AlertCollector::Surroundings{.outlet = premises_.alerts, .clock = process_, .journal = journal_.get()});
  const std::shared_ptr<const plan::Plan> plan = assigned_plan(premises_.plans, program_);
  alerts_->use(plan);
  checkpoints_ = std::make_unique<Checkpoints>(*this);
  results_ = std::make_unique<AlertSink>(*alerts_);
  live::Instance::Options options{.opens_sinks = true, .is_standby = !takes_requests_};
  options.engine.owns_saved_state = true;
  options.alert_gate = alerts_->gate();
  tasks_ = premises_.tasks.tasks_of(program_);
  options.partitions = {.count = tasks_.count, .linker = tasks_.group};
  // Each run cuts its epochs and checkpoints elsewhere.
  options.steps = {.epoch_size = engine::EpochSize::fixed(1 + world.below(6)),
                   .answers_at_once = true,
                   .is_live = true,
                   .checkpoint_interval = world.about(500 * ns_per_ms, 16 * ns_per_s),
                   .before_epoch = [this](const data::Epoch& epoch) { alerts_->begin_epoch(epoch, *instance_); },
                   .may_save = [this] { return !premises_.folder.is_full && !premises_.lacks_memory; }};
  options.intake = {.input = {.idle_wait_ms = 0}, .takes_requests = true, .wake = [this] { wake(); }};
  if (!world.lacks(Rule::outages_hold_timers))
    options.intake->holds_clock = [this] {
      return !premises_.has_idle_clock || premises_.leader_watch.holds_clock(process_.now());
    };
  const live::Instance::Surroundings around{.results = *results_,
                                            .catalog = &premises_.plans.catalog(),
                                            .clock = &process_,
                                            .checkpoints = checkpoints_.get(),
                                            .journal = journal_.get(),
                                            .dead_letters = &*letters_,
                                            .identity = hosting::identity_for(program_.id),
                                            .generation = program_.generation,
                                            .alerts = &alerts_->outlets()};
  VARPULIS_TRY(instance_, live::Instance::open(plan, around, std::move(options)));
  if (!tasks_.group) return resume();
  // Loading waits for the tasks, which the caller must not.
  asked_.emplace_back([this] {
    if (const Result<void> resumed = has_ended_ ? Result<void>() : resume(); !resumed) stop(resumed.error());
  });
  return {};
}

Result<void> ProgramRun::resume() {
  VARPULIS_TRY(const bool is_resumed, instance_->resume());
  return is_resumed ? Result<void>() : Error(ErrorCode::internal, "it does not find its place in the journal");
}

void ProgramRun::live() {
  while (!ends_) {
    if (!asked_.empty()) {
      asked_.front()();
      asked_.pop_front();
      continue;
    }
    const auto next = status_.is_active() ? step() : std::optional<std::int64_t>();
    const std::optional<std::int64_t> due = next ? check_tasks(*next) : std::nullopt;
    if (!next) stop(next.error());
    else woken_->wait(due ? std::max(*due - process_.now(), ns_per_ms / 10) : ns_per_hour);
  }
  if (status_.is_active()) stop(Error(ErrorCode::unavailable, "it has ended"));
  instance_.reset();
  letters_->detach();
  journal_.reset();
  program_.replica.reset();
  has_ended_ = true;
  for (const std::function<void()>& work : std::exchange(asked_, {})) work();
}

Result<std::optional<std::int64_t>> ProgramRun::step() {
  const std::optional<std::int64_t> at_once = 0;
  if (instance_->is_standby()) {
    if (!to_follow_) return std::optional<std::int64_t>();
    const std::uint64_t goal = *to_follow_;
    VARPULIS_TRY(const bool is_there, instance_->follow(goal));
    if (is_there && to_follow_ == goal) to_follow_.reset();
    return at_once;
  }
  VARPULIS_CHECK(alerts_->begin_step(*instance_));
  const std::uint64_t before = instance_->engine().next_position();
  const Result<live::Deployment::Step> step = instance_->step();
  if (step && *step == live::Deployment::Step::held_up) return instance_->deployment().wakes_at();
  status_.events = instance_->engine().events();
  live::Intake& intake = *instance_->intake();
  for (const live::RequestPart& part : intake.requests().parts)
    process_.world().count("events known by their keys", part.repeats.events);
  intake.clear_request_parts();
  // As in hosting::Program, also where the step has failed behind them.
  answer_up_to(intake.requests().read);
  if (!step) return step.error();
  if (premises_.lacks_memory && process_.world().one_in(4)) {
    process_.world().count("pipelines stopped at the memory limit");
    return *(refusal_ = Error(ErrorCode::limit_exceeded, "the state exceeds the memory limit"));
  }
  if (intake.has_started() && status_.state == State::starting) {
    status_.state = State::running;
    if (started_) std::exchange(started_, nullptr)(hosting::Recovery());
  }
  return instance_->engine().next_position() != before ? at_once : instance_->deployment().wakes_at();
}

std::optional<std::int64_t> ProgramRun::check_tasks(std::optional<std::int64_t> due) {
  if (!tasks_.group || !status_.is_active()) return due;
  const hosting::TaskHealth health = tasks_.group->check();
  status_.degradation = health.cause;
  if (task_count_ != tasks_.count) task_count_ = instance_->engine().statistics().tasks.size();
  if (!process_.is_dead()) process_.world().count("task fallbacks", health.new_fallbacks);
  return std::min(due.value_or(INT64_MAX), *health.next_check);
}

void ProgramRun::stop(const Error& cause) {
  if (!process_.is_dead()) process_.world().trace(process_.machine(), "{} stops: {}", program_.id, cause.message());
  status_.state = State::stopped;
  status_.failure = {"error", cause.message()};
  if (refusal_) status_.failure.code = "pipeline_memory_limit";
  if (os::mentions_full_disk(cause.message())) status_.failure.code = "disk_full";
  if (instance_) instance_->close_input();
  for (const Request& request : std::exchange(requests_, {})) request.done(hosting::in_doubt(cause));
  if (started_) std::exchange(started_, nullptr)(Error(ErrorCode::unavailable, cause.message()));
}

void ProgramRun::take(const hosting::ForwardedRequest& request, Done<hosting::Taken> done) {
  if (refusal_) return done(*refusal_);
  if (!status_.is_active() || !takes_requests_ || premises_.folder.is_full)
    return done(Error(ErrorCode::unavailable, "it takes no events now"));
  const live::RequestKeys keys =
      process_.world().lacks(Rule::state_remembers_keys) ? live::RequestKeys() : request.keys();
  requests_.push_back({.last = instance_->intake()->take(request.event_views(), keys), .done = std::move(done)});
  wake();
}

void ProgramRun::answer_up_to(std::uint64_t read) {
  for (; !requests_.empty() && requests_.front().last <= read; requests_.pop_front())
    requests_.front().done(hosting::Taken());
}

void ProgramRun::await_answers(std::int64_t time) {
  for (const std::int64_t end = process_.now() + time; !requests_.empty() && process_.now() < end;)
    process_.pause(process_.world().about(ns_per_ms, 100 * ns_per_ms));
}

void ProgramRun::when_started(Done<hosting::Recovery> started) {
  if (status_.state == State::starting) started_ = std::move(started);
  else started(status_.is_active() ? Result<hosting::Recovery>(hosting::Recovery()) : check_running().error());
}

void ProgramRun::between_steps(std::function<void()> work) {
  if (has_ended_) return work();
  asked_.push_back(std::move(work));
  wake();
}

template <typename T, typename Work>
Result<T> ProgramRun::ask(const Work& work) {
  return process_.awaited<T>([&](const Done<T>& done) { between_steps([&work, done] { done(work()); }); });
}

Result<void> ProgramRun::check_running() const {
  if (status_.state == State::running) return {};
  return Error(ErrorCode::unavailable, "it does not run: " + status_.failure.message);
}

void ProgramRun::flush_alerts() {
  if (alerts_->outlets().pending() > 0) premises_.alerts.flush();
}

void ProgramRun::pause() {
  takes_requests_ = false;
  await_answers(5 * ns_per_s);
  static_cast<void>(ask<void>([this] {
    if (!status_.is_active()) return Result<void>();
    is_pausing_ = true;
    flush_alerts();
    const bool is_closed = instance_->is_standby() || (!premises_.lacks_memory && instance_->stop().ok());
    stop(Error(ErrorCode::unavailable, is_closed ? "it was paused" : "it was paused without a last checkpoint"));
    return Result<void>();
  }));
  end();
  status_.state = State::paused;
}

void ProgramRun::end() {
  const std::shared_ptr<ProgramRun> own = shared_from_this();
  ends_ = true;
  static_cast<void>(ask<void>([] { return Result<void>(); }));
}

void ProgramRun::reload(const hosting::Assignment& version, hosting::Runner::Keep keep, Done<void> done) {
  between_steps([this, version, keep = std::move(keep), done = std::move(done)] {
    const Result<void> changed = change_to(version, keep);
    if (const Result<void> goes_on = status_.is_active() ? instance_->check() : Result<void>(); !goes_on)
      stop(goes_on.error());
    done(changed);
  });
}

Result<void> ProgramRun::change_to(const hosting::Assignment& version, const hosting::Runner::Keep& keep) {
  if (!status_.is_active() || instance_->is_standby()) return Error(ErrorCode::unavailable, "it does not run");
  const hosting::TaskSet tasks = premises_.tasks.tasks_of(version);
  VARPULIS_CHECK(instance_->prepare(assigned_plan(premises_.plans, version),
                                    live::Partitions{.count = tasks.count, .linker = tasks.group}));
  const auto kept = std::make_shared<std::optional<Result<void>>>();
  const Done<void> note = [kept, woken = woken_](Result<void> result) {
    *kept = std::move(result);
    woken->raise();
  };
  keep ? keep(note) : note({});
  while (!*kept && !ends_) woken_->wait(ns_per_hour);
  if (!*kept || !**kept) {
    instance_->roll_back();
    return Error(ErrorCode::unavailable, "the version was not stored");
  }
  static_cast<void>(instance_->commit());
  alerts_->use(instance_->plan());
  program_.source = version.source;
  tasks_ = tasks;
  process_.world().trace(process_.machine(), "{} has another version", program_.id);
  process_.world().count("reloads");
  return instance_->check();
}

void ProgramRun::follow(std::uint64_t position) {
  to_follow_ = position;
  wake();
}

Result<void> ProgramRun::begin_move() {
  return ask<void>([this]() -> Result<void> {
    VARPULIS_CHECK(check_running());
    Result<void> begun = instance_->deployment().begin_outputs(instance_->input());
    if (!begun) stop(begun.error());
    return begun;
  });
}

Result<std::uint64_t> ProgramRun::position() {
  return ask<std::uint64_t>([this]() -> Result<std::uint64_t> {
    VARPULIS_CHECK(check_running());
    return instance_->engine().next_position();
  });
}

Result<live::Handover> ProgramRun::hand_over() {
  // A program that is never without requests is handed over with some.
  if (process_.world().one_in(2)) await_answers(ns_per_s);
  return ask<live::Handover>([this]() -> Result<live::Handover> {
    VARPULIS_CHECK(check_running());
    takes_requests_ = false;
    flush_alerts();
    Result<live::Handover> handover = instance_->hand_over(ns_per_s);
    if (handover) letters_->suspend();
    takes_requests_ = !handover;
    if (handover) answer_up_to(UINT64_MAX);
    else if (const Result<void> goes_on = instance_->check(); !goes_on) stop(goes_on.error());
    return handover;
  });
}

Result<void> ProgramRun::take_over(const live::Handover& handover) {
  return ask<void>([&]() -> Result<void> {
    if (!status_.is_active()) return check_running();
    Result<void> taken = instance_->take_over(handover);
    if (!taken) stop(taken.error());
    takes_requests_ = taken.ok();
    return taken;
  });
}

}  // namespace varpulis::sim
