// LiveEngine of the public interface: it drives a live::Instance on the caller's thread.
#include <chrono>
#include <condition_variable>
#include <random>

#include "base/mutex.h"
#include "engine/compile.h"
#include "library/credential_reference.h"
#include "library/embedding.h"
#include "library/run_clock.h"
#include "live/state_folder.h"

namespace varpulis {
namespace {

using Step = live::Deployment::Step;

std::optional<std::string> wrong_in(const Result<void>& result) {
  return result ? std::nullopt : std::optional(mask_process_secrets(result.error().message()));
}

std::uint64_t random_number() {
  std::random_device device;
  return std::uniform_int_distribution<std::uint64_t>()(device);
}

/// Lets the caller's thread sleep until a source or the journal has something.
class Alarm {
 public:
  void ring() {
    const MutexLock lock(mutex_);
    has_rung_ = true;
    rung_.notify_one();
  }
  void wait(std::int64_t ns) {
    MutexLock lock(mutex_);
    rung_.wait_for(lock, std::chrono::nanoseconds(ns), [this]() VARPULIS_REQUIRES(mutex_) { return has_rung_; });
    has_rung_ = false;
  }

 private:
  Mutex mutex_;
  std::condition_variable rung_;
  bool has_rung_ VARPULIS_GUARDED_BY(mutex_) = false;
};

}  // namespace

struct LiveEngine::Implementation {
  Implementation(std::shared_ptr<const Program::Compiled> program, Handlers handlers, LiveOptions settings)
      : first(std::move(program)), running(first), sink(std::move(handlers)), options(std::move(settings)) {}

  Result<void> start() {
    if (!options.state_dir.empty()) VARPULIS_CHECK(open_state());
    VARPULIS_TRY(instance, open(first->plan, instance_options(*first->plan)));
    VARPULIS_CHECK(instance->resume());  // a journal never pauses
    return take_journal();
  }

  Result<void> open_state() {
    VARPULIS_TRY(state, live::StateFolder::open({.folder = options.state_dir,
                                                 .is_live = true,
                                                 .keeps_messages = true,
                                                 .chance = &random_number,
                                                 .release = VARPULIS_VERSION,
                                                 .tell = std::bind_front(&Implementation::tell, this)},
                                                first->files, clock));
    dead_letters.emplace(options.state_dir + std::string(live::dead_letters_name),
                         codec::DeadLetterOptions{.date = [this] { return clock.date(); },
                                                  .bytes_max = codec::DeadLetterFile::state_bytes_max});
    return state->begin_version(first->files, first->catalog,
                                {.compile = std::bind_front(&Implementation::compile_earlier, this),
                                 .run = std::bind_front(&Implementation::run_earlier, this)});
  }

  [[nodiscard]] Result<std::shared_ptr<const plan::Plan>> compile_earlier(const live::ProgramFiles& version) const {
    engine::CompileOptions how;
    how.outside = process_credentials();
    how.read_file = [&version](const std::string& path) -> Result<std::string> {
      const auto found = std::ranges::find(version.files, path, &live::ProgramFiles::File::name);
      if (found == version.files.end())
        return Error(
            ErrorCode::not_found,
            "the file was not stored with this program version. Hint: load the program again from its source files");
      return found->text;
    };
    const live::ProgramFiles::File& main = version.files.front();
    const engine::Compilation compilation = engine::compile(main.name, main.text, first->catalog, how);
    if (compilation.plan) return compilation.plan;
    const auto mistake = std::ranges::find(compilation.diagnostics.all(), Severity::error, &Diagnostic::severity);
    return Error(ErrorCode::invalid_argument, mistake->message);
  }

  Result<bool> run_earlier(const std::shared_ptr<const plan::Plan>& plan) {
    live::Instance::Options how = instance_options(*plan);
    how.only_journal();
    VARPULIS_TRY(const std::unique_ptr<live::Instance> earlier, open(plan, std::move(how)));
    VARPULIS_CHECK(earlier->resume());  // a journal never pauses
    for (Step step = Step::went_on; step == Step::went_on;) { VARPULIS_TRY(step, earlier->step()); }
    VARPULIS_TRY(const live::Instance::Closed closed, earlier->stop());
    return closed.is_saved;
  }

  live::Instance::Options instance_options(const plan::Plan& plan) {
    live::Instance::Options how{.opens_sinks = true, .must_go_on = [this] { return has_request; }};
    how.engine.seed = options.seed;
    how.steps = {
        .epoch_size = engine::EpochSize::for_streams(plan.stages.size()).at_most(engine::epoch_events_max(plan)),
        .answers_at_once = true,
        .is_live = true,
        .checkpoint_interval = static_cast<std::int64_t>(options.checkpoint_interval.ns)};
    live::Intake::Options& intake = how.intake.emplace();
    intake.input.idle_wait_ms = 0;
    intake.takes_requests = true;
    intake.wake = [this] { alarm.ring(); };
    return how;
  }

  Result<std::unique_ptr<live::Instance>> open(std::shared_ptr<const plan::Plan> plan, live::Instance::Options how) {
    live::Instance::Surroundings around{.results = sink,
                                        .catalog = &first->catalog,
                                        .clock = &clock,
                                        .dead_letters = dead_letters ? &*dead_letters : nullptr,
                                        .tell = std::bind_front(&Implementation::tell, this),
                                        .show = sink.handlers.print};
    if (state) state->set(around, how);
    return live::Instance::open(std::move(plan), std::move(around), std::move(how));
  }

  /// As far as sinks have room; step() takes the rest.
  Result<void> take_journal() {
    while (!instance->intake()->has_started()) {
      VARPULIS_TRY(const Step step, instance->step());
      if (step == Step::held_up) break;
    }
    return {};
  }

  /// One step; if that takes nothing, it waits for something to do, so long at most.
  Result<bool> step(std::int64_t wait_max) {
    const std::uint64_t before = instance->engine().next_position();
    VARPULIS_CHECK(instance->step());
    if (instance->engine().next_position() != before) return true;
    const std::optional<std::int64_t> next = instance->deployment().wakes_at();
    if (wait_max > 0) alarm.wait(next ? std::min(wait_max, *next - clock.now()) : wait_max);
    return false;
  }

  Result<void> feed(const std::vector<Event>& events) {
    std::vector<std::string> texts;
    texts.reserve(events.size());
    for (const Event& event : events) texts.push_back(event.json());
    const std::vector<std::string_view> views(texts.begin(), texts.end());
    const std::uint64_t last = instance->intake()->take(views);
    has_request = true;
    Result<bool> stepped = true;
    // Bad records are read without taking a position, so the step itself does not wait.
    while (stepped && instance->intake()->requests().read < last) {
      if (!*stepped) alarm.wait(ns_per_s / 10);
      stepped = step(0);
    }
    has_request = false;
    return stepped ? Result<void>() : stepped.error();
  }

  /// After a failure the program does nothing any more, and every call says why.
  template <typename Work>
  std::optional<std::string> unless_ended(const Work& work) {
    if (ended) return ended;
    const Result<void> done = work();
    if (const Result<void> goes_on = instance->check(); !goes_on) end(goes_on.error());
    return ended ? ended : wrong_in(done);
  }
  Result<void> end_on_error(const Result<void>& result) {
    if (!result) end(result.error());
    return result;
  }
  void end(const Error& cause) {
    if (ended) return;
    ended = mask_process_secrets((state ? state->with_remedy(cause, *instance->intake()) : cause).message());
    instance->close_input();
  }

  void tell(Severity /*severity*/, std::string_view text) { sink.warning({}, text); }

  std::shared_ptr<const Program::Compiled> first;  // its catalog opens the connectors of all versions
  std::shared_ptr<const Program::Compiled> running;
  HandlerSink sink;
  LiveOptions options;
  std::atomic<bool> is_interrupted = false;  // never: signals belong to the embedding program
  RunClock clock{is_interrupted};
  Alarm alarm;
  std::unique_ptr<live::StateFolder> state;  // null: nothing is kept
  std::optional<codec::DeadLetterFile> dead_letters;
  std::unique_ptr<live::Instance> instance;
  bool has_request = false;          // feed() waits for its events
  std::optional<std::string> ended;  // why
};

LiveEngine::LiveEngine(std::unique_ptr<Implementation> implementation) : implementation_(std::move(implementation)) {}
LiveEngine::~LiveEngine() = default;
LiveEngine::LiveEngine(LiveEngine&&) noexcept = default;
LiveEngine& LiveEngine::operator=(LiveEngine&&) noexcept = default;

LiveEngine::Started LiveEngine::start(const Program& program, Handlers handlers, LiveOptions options) {
  auto made = std::make_unique<Implementation>(program.compiled_, std::move(handlers), std::move(options));
  const Result<void> started = made->start();
  if (started) return {.engine = LiveEngine(std::move(made)), .error = {}};
  if (made->instance) made->end(started.error());
  return {.engine = std::nullopt, .error = made->ended.value_or(mask_process_secrets(started.error().message()))};
}

std::optional<std::string> LiveEngine::feed(const std::vector<Event>& events) {
  Implementation& own = *implementation_;
  return own.unless_ended([&]() -> Result<void> {
    if (events.empty()) return {};
    VARPULIS_CHECK(own.end_on_error(own.instance->pass_on()));
    if (!own.instance->is_held_up()) return own.end_on_error(own.feed(events));
    return Error(ErrorCode::unavailable,
                 "a sink's buffer is full, so none of these events were accepted. Hint: call step(), then retry");
  });
}

std::optional<std::string> LiveEngine::step(Duration wait_max) {
  Implementation& own = *implementation_;
  return own.unless_ended([&] {
    const Result<bool> stepped = own.step(static_cast<std::int64_t>(std::min<std::uint64_t>(wait_max.ns, ns_per_day)));
    return own.end_on_error(stepped ? Result<void>() : stepped.error());
  });
}

std::optional<std::string> LiveEngine::reload(const Program& program, std::vector<StreamChange>* changes) {
  Implementation& own = *implementation_;
  return own.unless_ended([&]() -> Result<void> {
    const Program::Compiled& next = *program.compiled_;
    const auto keep = [&] { return own.state ? own.state->keep_version(next.files, next.catalog) : Result<void>(); };
    VARPULIS_TRY(const live::Instance::Changes made, own.instance->reload(next.plan, keep));
    own.running = program.compiled_;
    if (changes != nullptr) *changes = to_public(made);
    return {};
  });
}

std::optional<std::string> LiveEngine::checkpoint() {
  Implementation& own = *implementation_;
  return own.unless_ended([&]() -> Result<void> {
    if (!own.state)
      return Error(ErrorCode::unsupported,
                   "cannot write a checkpoint without a state directory. Hint: set LiveOptions::state_dir");
    return own.instance->save();
  });
}

std::optional<std::string> LiveEngine::stop() {
  Implementation& own = *implementation_;
  if (own.ended) return own.ended;
  const Result<live::Instance::Closed> closed = own.instance->stop();
  own.end(closed ? Error(ErrorCode::unavailable,
                         "the pipeline was stopped. Hint: start a new LiveEngine to process more events")
                 : closed.error());
  if (!closed) return own.ended;
  for (const std::string& kept : closed->kept) own.tell(Severity::note, kept);
  for (const std::string& loss : own.instance->losses()) own.tell(Severity::warning, loss);
  return std::nullopt;
}

}  // namespace varpulis
