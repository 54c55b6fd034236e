#include "hosting/program.h"

#include <algorithm>
#include <cstring>

#include "data/text.h"
#include "engine/epoch_size.h"
#include "hosting/crash_watch.h"
#include "live/input_declarations.h"

namespace varpulis::hosting {
namespace {

constexpr std::size_t requests_max = 10'000;
constexpr std::string_view checkpoints_name = "state";
constexpr std::int64_t time_slice = 5 * ns_per_ms, claim_interval = 20 * ns_per_ms;
constexpr std::size_t positions_most = std::size_t{1} << 20U;
constexpr std::size_t unsafe_bytes_max = std::size_t{1} << 20U;  // on their way through the journal, at which others wait, too

}  // namespace

/// What leaves the engine.
class Program::Sink final : public engine::OutputSink {
 public:
  explicit Sink(Program& program) : program_(program) {}

  void output(const data::Rows& rows, std::size_t begin, std::size_t count) override {
    writer_->write(rows, begin, count, events_.text);
    program_.meter_.add_outputs(rows, begin, count);
    events_.count += count;
  }
  void print(std::string_view line) override { program_.tell(line); }
  void log(catalog::LogLevel level, std::string_view stream, std::string_view line) override {
    program_.tell(fmt::format("[{}] {}: {}", catalog::name(level), stream, line));
  }
  void alert_origin(std::uint64_t /*root*/, EventTime time) override { alert_time_ = time; }
  void alert(std::string_view stream, std::string_view message, std::string_view /*webhook*/) override {
    Results alert{.kind = Results::Kind::alert, .text = "{\"stream\": "};
    data::append_json_text(alert.text, stream);
    alert.text += fmt::format(", \"timestamp\": \"{}\", \"message\": ", format_time(alert_time_));
    data::append_json_text(alert.text, message);
    alert.text += "}\n";
    program_.give(std::move(alert));
  }
  void warning(std::string_view stream, std::string_view message) override { program_.tell(fmt::format("{}: {}", stream, message)); }
  void write(std::size_t sink, const data::Rows& rows, std::size_t begin, std::size_t count) override {
    program_.ports_->write(sink, rows, begin, count);
  }

  /// What has come out since the last call.
  [[nodiscard]] Results take() { return std::exchange(events_, Results{.kind = Results::Kind::events, .text = {}, .count = 0}); }

 private:
  Program& program_;
  std::unique_ptr<codec::OutputWriter> writer_ = codec::make_nested_json_writer();
  Results events_{.kind = Results::Kind::events, .text = {}, .count = 0};
  EventTime alert_time_;
};

/// The ways out behind the engine.
class Program::Ways final : public live::Outlets {
 public:
  explicit Ways(Program& program) : program_(program), ports_(*program.ports_) {}

  [[nodiscard]] Result<bool> pass_on(bool at_once) override {
    VARPULIS_CHECK(ports_.pass_on(at_once));
    keep_bad_records(false);
    return true;
  }
  [[nodiscard]] Result<bool> is_settled() override {
    VARPULIS_TRY(const bool have_arrived, ports_.settle());
    return have_arrived || program_.ends_soon_;
  }
  [[nodiscard]] Result<bool> secure(std::uint64_t /*position*/) override {
    VARPULIS_CHECK(ports_.make_durable());
    keep_bad_records(true);
    return true;
  }
  [[nodiscard]] Result<bool> secure_at_once(std::uint64_t /*position*/) override {
    VARPULIS_TRY([[maybe_unused]] const bool have_arrived, ports_.settle());
    keep_bad_records(true);
    return true;
  }
  [[nodiscard]] Result<std::vector<live::OutputPlace>> places() override { return ports_.places(); }
  [[nodiscard]] Result<void> go_back(const std::vector<live::OutputPlace>& places) override { return ports_.go_back(places); }
  void repeat(const std::vector<live::OutputPlace>& places) override { ports_.repeat(places); }
  [[nodiscard]] std::vector<live::OutputPlace> unsent() override {
    std::vector<live::OutputPlace> rows = ports_.unsent();
    // What was refused meanwhile is not among them.
    keep_bad_records(true);
    return rows;
  }
  void take_up(const std::vector<live::OutputPlace>& unsent) override { ports_.take_up(unsent); }

  void keep_bad_records(bool to_disk) {
    codec::DeadLetterFile* const file = program_.dead_letters_.get();
    ports_.hand_over_refused(file);
    if (file == nullptr) return;
    // Those that cannot be kept are no reason to stop: they are counted, and that is told once.
    if (const Result<void> written = ports_.flush_letters(*file, to_disk); !written) program_.tell(fmt::format("{}: from here on bad records are only counted", written.error().message()));
  }

 private:
  Program& program_;
  live::SinkPorts& ports_;
};

Program::Program(Identity who, std::shared_ptr<const plan::Plan> plan, const Surroundings& surroundings)
    : Task(*who.group), who_(std::move(who)), surroundings_(surroundings) {
  account_.emplace(surroundings_.memory, who_.tenant, [this] { wake(); });
  use(std::move(plan));
}

void Program::use(std::shared_ptr<const plan::Plan> plan) {
  plan_ = std::move(plan);
  const std::lock_guard lock(mutex_);
  stream_names_.clear();
  for (const plan::Stage& stage : plan_->stages) stream_names_.push_back(stage.name);
}

std::vector<std::string> Program::stream_names() const {
  const std::lock_guard lock(mutex_);
  return stream_names_;
}

Program::~Program() { end(); }

void Program::end() {
  surroundings_.executor.remove(*this);
  saver_.reset();
  if (state_ != State::stopped) stop(Error(ErrorCode::unavailable, fmt::format("{} has ended", who_.name)));
  // Whoever has asked for something waits for an answer.
  const std::lock_guard ended(after_end_);
  {
    const std::lock_guard lock(mutex_);
    has_ended_ = true;
    is_closing_ = false;
  }
  // Those who still follow its results keep this object alive, while its successor needs the memory and the files.
  drop_state();
  ways_.reset();
  ports_.reset();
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
  if (!who_.folder.empty()) {
    dead_letters_ = std::make_unique<codec::DeadLetterFile>(who_.folder + std::string(dead_letters_name),
                                                            codec::DeadLetterOptions{.date = [this] { return surroundings_.clock.date(); }, .bytes_max = codec::DeadLetterFile::state_bytes_max});
    checkpoints_ = std::make_unique<live::CheckpointFolder>(who_.folder, checkpoints_name);
  }
  if (surroundings_.journal != nullptr) receipts_ = std::make_unique<live::Receipts>(*surroundings_.journal, who_.number, surroundings_.clock);
  const Result<void> may_go_on = look_back();
  VARPULIS_TRY(std::unique_ptr<live::Intake> intake, open_intake(*plan_));
  use(std::move(intake));
  VARPULIS_TRY(ports_, live::SinkPorts::open(*plan_, surroundings_.catalog, sink_host(), surroundings_.clock, live::Patience::of_driver, receipts_.get()));
  ports_->stop_waiting_when([this] { return ends_soon_.load(); });
  saver_ = std::make_unique<Saver>(surroundings_.savers, *who_.saving_group, [this] { surroundings_.executor.wake(*this); });
  sink_ = std::make_unique<Sink>(*this);
  ways_ = std::make_unique<Ways>(*this);
  deployment_.emplace(make_engine(plan_),
                      live::Surroundings{.clock = &surroundings_.clock, .outlets = ways_.get(), .checkpoints = checkpoints_.get()},
                      live::Deployment::Options{.epoch_size = engine::EpochSize::for_streams(plan_->stages.size()).at_most(engine::epoch_events_max(*plan_)),
                                                .answers_at_once = true,
                                                .is_live = true,
                                                .checkpoint_interval = surroundings_.checkpoint_interval,
                                                .writer = [this](std::function<Result<void>()> work) { return saver_->begin([this, work = std::move(work), bytes = account_->bytes()] { return write_checkpoint(work, bytes); }); },
                                                .before_epoch = [this](const data::Epoch& epoch) { meter_.look_at(epoch, plan_->projection); },
                                                .after_checkpoint = [this](std::int64_t ns) { meter_.add_checkpoint(ns); },
                                                .may_save = [this] { return may_save(); }});
  if (!may_go_on) stop(may_go_on.error());
  return {};
}

/// Whether the process has crashed at something that comes again now. What it was taking then is taken one by one, to find out which record it is.
Result<void> Program::look_back() {
  if (who_.folder.empty() || surroundings_.journal == nullptr) return {};
  VARPULIS_TRY(given_up_, live::read_given_up(who_.folder));
  const std::optional<live::StopNote> note = live::read_stop_note(who_.folder);
  if (!note) return {};
  const std::string signal = ::strsignal(note->signal);
  if (!note->is_alone || note->program != surroundings_.release) {
    live::remove_stop_note(who_.folder);
    alone_from_ = note->first;
    alone_to_ = note->last;
    if (note->first == 0 && note->program == surroundings_.release) idle_crash_ = live::CrashNote::Idle::once_more;
    tell(fmt::format("the server had crashed ({}) while it ran this program", signal));
    return {};
  }
  if (note->first == 0) {
    return Error(ErrorCode::invalid_data, fmt::format("the server crashed ({}) twice while it ran {}, and not at an event: deploy a changed version of it", signal, who_.name));
  }
  std::string record;
  if (Result<journal::Journal::Reader> reader = surroundings_.journal->read(who_.number, note->first)) {
    if (const auto entry = reader->next(); entry && *entry) record = live::record_excerpt(**entry, note->left);
  }
  return Error(ErrorCode::invalid_data, fmt::format("the server crashed ({}) whenever {} took {}: deploy a changed version of it; or stop the server, and `varpulis state skip {}` makes that a bad record",
                                                    signal, who_.name, record.empty() ? fmt::format("entry {} of its journal", note->first) : fmt::format("the event `{}`", record), who_.folder));
}

std::string Program::identity() const { return fmt::format("{:08x}", who_.number); }

catalog::SinkHost Program::sink_host() {
  const auto say = [this](std::string_view text) { tell(text); };
  return {.show = say, .tell = say, .identity = identity(), .permissions = surroundings_.permissions};
}

std::unique_ptr<engine::Engine> Program::make_engine(std::shared_ptr<const plan::Plan> plan) {
  engine::EngineOptions options;
  options.seed = who_.number;
  options.function_limits.fuel = surroundings_.limits.fuel;
  return std::make_unique<engine::Engine>(std::move(plan), options, *sink_);
}

Result<std::unique_ptr<live::Intake>> Program::open_intake(const plan::Plan& plan) {
  live::Intake::Options options{.input = {},
                                .journal = surroundings_.journal,
                                .program = who_.number,
                                .host = {.identity = identity(), .permissions = surroundings_.permissions},
                                .syncs = surroundings_.syncs,
                                .left_out = given_up_.records,
                                .alone_from = alone_from_,
                                .alone_to = alone_to_,
                                .repairs = given_up_.repairs,
                                .takes_guests = true,
                                .waiting_bytes_max = std::min<std::uint64_t>(live::Intake::Options().waiting_bytes_max, surroundings_.memory.limits().server / 32),
                                .kept_bytes_max = unsafe_bytes_max,
                                .wake = [this] { surroundings_.executor.wake(*this); }};
  live::use_declarations(options.input, plan);
  options.input.idle_wait_ms = 0;
  options.input.bad_records = dead_letters_.get();
  return live::Intake::open(plan, surroundings_.catalog, surroundings_.clock, std::move(options));
}

void Program::use(std::unique_ptr<live::Intake> intake) {
  crash_note_.reset();
  intake_ = std::move(intake);
  if (!who_.folder.empty()) crash_note_.emplace(who_.folder, surroundings_.release, intake_->taking(), idle_crash_);
}

void Program::take(const std::vector<std::string_view>& events, std::function<void(Result<Answer>)> done) {
  std::optional<Error> refusal;
  {
    const std::lock_guard lock(mutex_);
    if (failure_) refusal = *failure_;
    else if (std::optional<Error> lack = lack_of_room()) refusal = std::move(lack);
    else if (is_replaced_) refusal = Error(ErrorCode::unavailable, fmt::format("{} is being changed: try again", who_.name));
    else if (requests_.size() >= requests_max || !intake_->has_room()) refusal = Error(ErrorCode::limit_exceeded, fmt::format("{} has not kept up with what it got: try again later", who_.name));
    else requests_.push_back({.last = intake_->take(events), .answer = {}, .done = std::move(done)});
  }
  if (refusal) done(*refusal);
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
    const std::lock_guard lock(mutex_);
    asked_.push_back(std::move(work));
    has_ended = has_ended_;
  }
  if (!has_ended) return surroundings_.executor.wake(*this);
  const std::lock_guard lock(after_end_);
  do_asked();
}

void Program::do_asked() {
  for (;;) {
    std::function<void()> work;
    {
      const std::lock_guard lock(mutex_);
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
  if (std::exchange(has_claim_for_request_, false)) account_->release();
  {
    const std::lock_guard lock(mutex_);
    if (is_closing_) return {};
  }
  if (state_ != State::stopped) {
    const Result<Next> next = step();
    const Next look = receipts_ ? receipts_->looks_at() : Next();
    if (next) return *next && (!look || **next < *look) ? *next : look;
    fail(next.error());
  }
  if (account_->verdict()) account_->release();
  else drop_state();
  return {};
}

void Program::fail(const Error& cause) {
  // Clients are to try again: the program is started anew when the disk has room.
  stop(DiskRoom::is_cause_of(cause.message()) ? Error(ErrorCode::unavailable, cause.message()) : cause);
  if (surroundings_.stopped) surroundings_.stopped(who_.id, cause);
}

Result<void> Program::resume() {
  if (!may_load()) return account_->verdict();
  VARPULIS_TRY(is_resumed_, deployment_->resume(*intake_));
  // Another version may keep less than the checkpoint has.
  if (surroundings_.opens_first) scale_.weigh(deployment_->engine(), {.process = surroundings_.memory.used()});
  account_->release();
  estimate_state();
  for (const std::string& checkpoint : deployment_->resumed().damaged) tell(fmt::format("the checkpoint {} is damaged and was passed over", checkpoint));
  is_held_up_ = !is_resumed_;
  return is_resumed_ && surroundings_.opens_first ? intake_->start() : Result<void>();
}

Result<Program::Next> Program::step() {
  if (!is_resumed_) VARPULIS_CHECK(resume());
  VARPULIS_CHECK(account_->verdict());
  if (!is_resumed_) return Next(surroundings_.clock.now() + claim_interval);
  // No epoch begins before there is room for what comes of it.
  if (ports_->retries_at() && !must_answer()) {
    VARPULIS_CHECK(ports_->pass_on(true));
    is_held_up_ = ports_->retries_at().has_value();
    if (const auto at = ports_->retries_at()) return Next(*at);
  }
  if (const Next paused = pause()) {
    VARPULIS_CHECK(ways_->pass_on(true));
    return paused;
  }
  const std::uint64_t before = deployment_->engine().next_position(), bad_before = intake_->counts().bad_records, events_before = deployment_->engine().events();
  const std::int64_t begun = surroundings_.clock.now();
  const Result<live::Deployment::Step> step = deployment_->step(*intake_);
  const bool has_gone_on = deployment_->engine().next_position() != before;
  note_time(surroundings_.clock.now() - begun, deployment_->engine().next_position() - before);
  if (has_gone_on) meter_.add_step(static_cast<double>(surroundings_.clock.now() - begun) / static_cast<double>(ns_per_s));
  // What the journal gives again was counted when it came, and events that were handed over are counted by whoever did.
  if (intake_->has_started() && intake_->guests().in_epoch == 0) brought_ += deployment_->engine().events() - events_before;
  give_results(intake_->counts().bad_records - bad_before);
  for (const std::string& news : intake_->news()) tell(news);
  if (!step) return step.error();
  VARPULIS_CHECK(check_limits());
  if (intake_->has_started() && state_.exchange(State::running) == State::starting) {
    const live::Deployment::Resumed& resumed = deployment_->resumed();
    recovered_ = {.saved_events = resumed.after, .journalled_events = deployment_->events(), .damaged = resumed.damaged};
    tell_start({});
  }
  if (deployment_->engine().next_position() != before) return Next(Task::at_once);
  refuse_stuck_requests();
  const Next wake = deployment_->wakes_at(), look = ports_->looks_at();
  return wake && (!look || *wake < *look) ? wake : look;
}

/// Until when it takes nothing; none: it goes on. Time stands still for it, so that nothing seems to be missing that only waits.
Program::Next Program::pause() {
  if (!surroundings_.allow || plan_->sources.empty()) return {};
  const std::int64_t now = surroundings_.clock.now();
  if (now >= paused_until_) {
    const Allowance allowance = surroundings_.allow(std::exchange(brought_, 0));
    if (!allowance.why.empty() && allowance.why != told_pause_) tell(told_pause_ = allowance.why);
    deployment_->set_positions_max(std::min(positions_max_, allowance.events_max));
    // Whoever deployed it waits until it has started.
    if (intake_->has_started()) paused_until_ = now + allowance.wait_ns;
  }
  return now < paused_until_ ? Next(paused_until_) : Next();
}

/// Smaller epochs where they take long, larger ones where they do not. They begin small: nobody knows yet what an event costs.
void Program::note_time(std::int64_t used, std::uint64_t positions) {
  if (used > time_slice && positions > 0) positions_max_ = std::max<std::size_t>(positions * static_cast<std::uint64_t>(time_slice) / static_cast<std::uint64_t>(used), 1);
  else if (positions >= positions_max_ && positions_max_ < positions_most && used < time_slice / 2) positions_max_ *= 2;
  deployment_->set_positions_max(positions_max_);
}

/// To those who wait for them, and to all who listen.
void Program::give_results(std::uint64_t bad_records) {
  Results results = sink_->take();
  events_ = deployment_->engine().events();
  outputs_ += results.count;
  bad_records_ += bad_records;
  const live::Intake::Guests& guests = intake_->guests();
  std::vector<Request> answered;
  {
    const std::lock_guard lock(mutex_);
    for (; !requests_.empty(); requests_.pop_front()) {
      Request& first = requests_.front();
      const bool was_read = first.last == guests.in_epoch, is_done = first.last <= guests.read;
      if (was_read) first.answer.results += results.text;
      if (was_read || is_done) first.answer.bad_records += std::exchange(bad_records, 0);
      if (!is_done) break;
      answered.push_back(std::move(first));
    }
  }
  if (results.count > 0) give(std::move(results));
  for (Request& request : answered) request.done(std::move(request.answer));
}

void Program::close(std::function<void(Result<void>)> done) {
  between_steps([this, done = std::move(done)] {
    if (state_ == State::stopped) return done({});
    {
      const std::lock_guard lock(mutex_);
      is_closing_ = true;
    }
    // Many programs close together, and each waits for the disk.
    static_cast<void>(saver_->begin([this, done] {
      const RunningHere running(crash_note_);
      const Result<void> closed = write_checkpoint([this] { return save_last(); }, account_->bytes());
      stop(closed ? Error(ErrorCode::unavailable, fmt::format("{} was stopped", who_.name)) : closed.error());
      {
        const std::lock_guard lock(mutex_);
        is_closing_ = false;
      }
      done(closed);
      return closed;
    }));
  });
}

void Program::stop(const Error& cause) {
  std::deque<Request> requests;
  {
    const std::lock_guard lock(mutex_);
    failure_ = cause;
    requests = std::exchange(requests_, {});
  }
  state_ = State::stopped;
  tell(cause.message());
  // Others must not send into the void.
  crash_note_.reset();
  intake_.reset();
  for (Request& request : requests) request.done(cause);
  tell_start(Error(ErrorCode::unavailable, cause.message()));
}

std::string Program::failure() const {
  const std::lock_guard lock(mutex_);
  return failure_ ? failure_->message() : std::string();
}

void Program::write_dead_letters() {
  if (ways_) ways_->keep_bad_records(false);
}

Program::Numbers Program::numbers() {
  Numbers numbers{.engine = deployment_ ? deployment_->engine().statistics() : last_statistics_, .read = {}, .input = {}, .sinks = ports_ ? ports_->statistics() : std::vector<live::SinkStatistics>(), .measured = meter_.measured(), .plan = plan_};
  if (checkpoints_ && deployment_) numbers.checkpoint_age = surroundings_.clock.now() - deployment_->unsaved_since().value_or(surroundings_.clock.now());
  {
    const std::lock_guard lock(mutex_);
    numbers.queue_pressure = static_cast<double>(requests_.size()) / static_cast<double>(requests_max);
  }
  if (!intake_) return numbers;
  numbers.read = intake_->counts();
  numbers.input = intake_->statistics();
  return numbers;
}

void Program::give(Results results) {
  results.program = who_.id;
  const auto shared = std::make_shared<const Results>(std::move(results));
  results_.give(shared);
  if (who_.owner != nullptr) who_.owner->give(shared);
}

void Program::tell(std::string_view text) { give({.kind = Results::Kind::note, .text = std::string(text)}); }

}  // namespace varpulis::hosting
