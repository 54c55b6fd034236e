// One version of the program after another: each takes what came to it, then there is a checkpoint, and only then the next one begins.
#include <thread>

#include "apps/varpulis/input/forwarding_reader.h"
#include "apps/varpulis/run/program_run.h"
#include "apps/varpulis/state/stored_states.h"
#include "apps/varpulis/text/listing.h"

namespace varpulis::app {
namespace {

/// The messages of a journal, to its end. No time passes meanwhile.
class JournalReader final : public ForwardingReader {
 public:
  using ForwardingReader::ForwardingReader;
  [[nodiscard]] Result<bool> note_tick(EventTime /*clock*/) override { return false; }
};

/// Gives nothing, and wants a checkpoint of what it has given.
class PausingReader final : public ForwardingReader {
 public:
  using ForwardingReader::ForwardingReader;
  [[nodiscard]] Result<bool> read(data::EpochBuilder& /*builder*/, std::size_t /*positions_max*/) override { return true; }
  [[nodiscard]] Result<bool> note_tick(EventTime /*clock*/) override { return false; }
  [[nodiscard]] bool needs_checkpoint() const override { return true; }
};

}  // namespace

Result<void> ProgramRun::finish_earlier_version() {
  if (state_->journal() == nullptr) return {};
  VARPULIS_TRY(const ProgramFiles version, ProgramFiles::of(program_, session_));
  const Result<std::optional<ProgramFiles>> earlier = state_->version();
  if (earlier && *earlier && (*earlier)->is_like(version)) return {};
  VARPULIS_TRY(const bool has_more, state_->has_more());
  // Folders of older releases do not say which version it was.
  if (has_more && (!earlier || *earlier)) {
    const Result<EarlierVersion> runnable = earlier ? earlier_version(**earlier) : Result<EarlierVersion>(earlier.error());
    if (runnable) {
      VARPULIS_TRY(const bool is_done, take_journal(*runnable));
      if (!is_done) return {};
    } else {
      tell(fmt::format("{} has changed, and takes as it is now what had come before: {}", program_.name, runnable.error().message()));
    }
  }
  state_->use(program_, session_);
  return state_->keep_version(version);
}

Result<ProgramRun::EarlierVersion> ProgramRun::earlier_version(const ProgramFiles& files) {
  if (state_->had_failed()) return Error(ErrorCode::unavailable, "as it was, it had ended at that");
  EarlierVersion earlier;
  VARPULIS_TRY(earlier.program, files.program_with_secrets_of(program_, session_));
  const engine::Compilation compilation = compile(earlier.program, sema::Purpose::run, session_, wants_matches(invocation_));
  earlier.plan = compilation.plan;
  if (earlier.plan != nullptr) return earlier;
  const auto mistake = std::ranges::find(compilation.diagnostics.all(), Severity::error, &Diagnostic::severity);
  return Error(ErrorCode::invalid_argument, fmt::format("as it was, it cannot be run any more: {}", mistake->message));
}

Result<bool> ProgramRun::take_journal(const EarlierVersion& earlier) {
  const std::shared_ptr<const plan::Plan>& plan = earlier.plan;
  tell(fmt::format("{} has changed: what had come before is taken first, by the program as it was. Without the file {} it is taken by the one of now",
                   program_.name, state_->version_path()));
  state_->use(earlier.program, session_);
  codec::DeadLetterFile* const dead_letters = dead_letters_ ? &*dead_letters_ : nullptr;
  live::Intake::Options options{.input = {}};
  state_->set(options);
  options.is_replay = true;
  VARPULIS_TRY(const std::unique_ptr<live::Intake> intake, open_connectors(invocation_, *plan, dead_letters, std::move(options), clock_, session_));
  const std::unique_ptr<CrashWatch> crashes = state_->watch(*intake);
  VARPULIS_TRY(live::SinkPorts connectors, live::SinkPorts::open(*plan, session_.catalog, host_, sink_clock_, live::Patience::of_ports, receipts_.get()));
  // The change may have mended the address of a sink: what does not arrive soon goes into the checkpoint, and the changed program sees to it.
  connectors.stop_waiting_when([] { return true; });
  ResultSink sink(shown(connectors), *plan, session_);
  RunOutlets outlets(sink, &connectors, dead_letters, session_);
  engine::EngineOptions engine_options = engine_options_of(invocation_);
  engine_options.use_contexts = true;
  live::Deployment::Options deployment_options = deployment_options_of(invocation_, *plan);
  deployment_options.answers_at_once = deployment_options.is_live = true;
  live::Deployment deployment(std::make_unique<engine::Engine>(plan, engine_options, sink),
                              {.clock = &clock_, .outlets = &outlets, .checkpoints = state_->checkpoints()}, std::move(deployment_options));
  JournalReader reader(*intake);
  InputFindings findings;
  const Result<LoopResult> result = run_loop(deployment, reader,
                                             {.checkpoints = state_->checkpoints(),
                                              .findings = &findings,
                                              .stays_open = [] { return true; },
                                              .tells_absent_types = false,
                                              .draws_progress = screen_ != nullptr,
                                              .line = screen_ == nullptr ? nullptr : &screen_->line()},
                                             session_);
  if (!result) return state_->with_remedy(result.error(), *intake);
  sink.flush();
  VARPULIS_CHECK(connectors.pass_on(true));
  VARPULIS_CHECK(connectors.deliver_what_arrives(false));
  VARPULIS_TRY(const bool is_saved, deployment.close());
  connectors.give_up(is_saved);
  connectors.hand_over_refused(dead_letters);
  findings.tell(reader, session_);
  if (const std::uint64_t bad = reader.counts().bad_records; bad > 0) tell(fmt::format("{} of these messages were bad records", grouped(bad)));
  for (const std::string& loss : sink.losses()) tell(loss);
  return is_saved && !result->interrupted;
}

Result<void> ProgramRun::save_checkpoint() {
  constexpr std::chrono::milliseconds pause{1};
  const std::uint64_t position = deployment_->engine().next_position();
  const std::string folder = state_->checkpoints()->path();
  PausingReader reader(*reader_);
  std::string newest;  // that was looked at
  while (position > 0) {
    // Another process may write it, a copy of this one.
    if (std::string name = newest_checkpoint(folder); name != newest) {
      newest = std::move(name);
      VARPULIS_TRY(const std::vector<StoredState> states, stored_states(newest));
      const bool has_nothing_new = states.front().is_of_release_0_1 && deployment_->events() == 0;
      if (has_nothing_new || states.front().position >= position) return {};
    }
    VARPULIS_TRY(const live::Deployment::Step step, deployment_->step(reader));
    if (step != live::Deployment::Step::went_on || session_.interrupted) return Error(ErrorCode::cancelled, "the program is about to end");
    std::this_thread::sleep_for(pause);
  }
  return {};
}

Result<void> ProgramRun::begin_version(const ProgramFiles& version) {
  const engine::Engine& engine = deployment_->engine();
  if (engine.next_position() > 0) {
    // The newest checkpoint does not know where the files end that this version alone writes to.
    VARPULIS_CHECK(outlets_->secure(engine.next_position()));
    live::Checkpoint checkpoint{.inputs = reader_->places(), .engine = engine.save()};
    VARPULIS_CHECK(live::add_outputs(checkpoint.outputs, *outlets_, true));
    VARPULIS_CHECK(state_->checkpoints()->save(checkpoint));
  }
  return state_->keep_version(version);
}

}  // namespace varpulis::app
