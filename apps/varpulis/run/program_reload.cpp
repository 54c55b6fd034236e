// A changed program takes the place of the one that runs, or of the one that ran before a crash.
#include "apps/options/program_changes.h"
#include "apps/varpulis/input/rule_source.h"
#include "apps/varpulis/run/program_run.h"
#include "base/digits.h"
#include "detect/rule_manifest.h"

namespace varpulis::app {
namespace {

Result<void> check_no_rule_is_lost(const detect::ProgramVersions& versions) {
  if (const std::string reason = detect::lost_rule_reason(versions); !reason.empty())
    return Error(ErrorCode::invalid_data, reason + ". Hint: correct the file");
  return {};
}

}  // namespace

Result<void> ProgramRun::take_over_changes() {
  if (instance_->change_waits_until()) return {};
  const bool is_asked = hung_up_ != nullptr && hung_up_->exchange(false);
  if (!(watch_ && watch_->has_changed()) && !is_asked) return {};
  const Result<ProgramText> next = program_of(invocation_, session_);
  if (!next) {
    // Unless a person has asked, a file that is not there for a moment is no change.
    if (is_asked || has_sigma_rules(invocation_.text("file")))
      tell(fmt::format("cannot reload the program; the previous version keeps running: {}", next.error().message()));
    return {};
  }
  if (watch_) watch_->watch(watched_files(*next, invocation_, session_));
  Result<void> done = is_asked ? Result<void>() : check_no_rule_is_lost({.running = running_text_, .next = next->text});
  if (done) done = take_over(*next);
  VARPULIS_CHECK(instance_->check());
  if (!done) {
    tell(fmt::format("cannot reload {}; the previous version keeps running: {}", next->name, done.error().message()));
  }
  return {};
}

Result<void> ProgramRun::take_over(const ProgramText& next) {
  const auto plan = load(next, sema::Purpose::run, session_, nullptr, wants_matches(invocation_));
  if (!plan)
    return Error(ErrorCode::invalid_argument,
                 "the new version has errors, which are listed above. Hint: fix them and save the file again");
  if (has_sources_ && plan->sources.empty())
    return Error(ErrorCode::unsupported,
                 "the new version has no .from source. Hint: restart the command to read from standard input");
  const auto keep = [&]() -> Result<void> {
    if (!state_) return {};
    VARPULIS_TRY(const live::ProgramFiles version, version_of(next, session_));
    return state_->keep_version(version, session_.catalog);
  };
  // The sink and the pages know the plan that runs until they are told another.
  const std::shared_ptr<const plan::Plan> before = instance_->plan();
  VARPULIS_TRY(const live::Instance::Changes changes, instance_->reload(plan, keep));
  running_text_ = next.text;
  sink_->use(*plan);
  if (pages_->alerts() != nullptr) pages_->alerts()->use(*plan);
  watch_crashes();
  session_.error.write(fmt::format("note: {} changed and was reloaded after {} events\n{}", next.name,
                                   grouped(instance_->deployment().events()), changes_text(changes, false)));
  session_.error.flush();
  if (!has_sources_ && before->sources.empty() && !plan->sources.empty())
    tell("events are still read from the original input. Hint: restart the command to read from the .from connectors");
  if (recording_)
    tell("the recording contains the original version of the program, which a replay uses for all events");
  return {};
}

Result<void> ProgramRun::begin_version() {
  if (!state_ || state_->journal() == nullptr) return {};
  const auto compiled = [this](const live::ProgramFiles& files) -> Result<std::shared_ptr<const plan::Plan>> {
    const engine::Compilation compilation =
        compile(program_text_of(files), sema::Purpose::run, session_, wants_matches(invocation_));
    if (compilation.plan != nullptr) return compilation.plan;
    const auto mistake = std::ranges::find(compilation.diagnostics.all(), Severity::error, &Diagnostic::severity);
    return Error(ErrorCode::invalid_argument, mistake->message);
  };
  VARPULIS_TRY(const live::ProgramFiles version, version_of(program_, session_));
  return state_->begin_version(version, session_.catalog,
                               {.compile = compiled, .run = [this](const std::shared_ptr<const plan::Plan>& plan) {
                                  return take_journal(plan);
                                }});
}

/// By an earlier version. False: it was stopped before the end.
Result<bool> ProgramRun::take_journal(const std::shared_ptr<const plan::Plan>& plan) {
  ResultSink sink(shown(), *plan, session_);
  ConsoleOutlets console(sink, session_);
  live::Instance::Options options = instance_options(*plan, sink);
  options.only_journal();
  VARPULIS_TRY(const std::unique_ptr<live::Instance> instance, open_instance(plan, sink, console, std::move(options)));
  const CrashWatch crashes(*state_->crash_note(*instance));
  InputFindings findings;
  const Result<LoopResult> result = run_loop(instance->deployment(), instance->input(),
                                             {.checkpoints = &state_->checkpoints(),
                                              .findings = &findings,
                                              .stays_open = [] { return true; },
                                              .tells_absent_types = false,
                                              .draws_progress = screen_ != nullptr,
                                              .line = screen_ == nullptr ? nullptr : &screen_->line()},
                                             session_);
  if (!result) return state_->with_remedy(result.error(), *instance->intake());
  sink.flush();
  VARPULIS_CHECK(instance->deliver(false));
  VARPULIS_TRY(const live::Instance::Closed closed, instance->close(true));
  findings.tell(instance->input(), session_);
  if (const std::uint64_t bad = instance->input().counts().bad_records; bad > 0)
    tell(fmt::format("{} of these messages were bad records", grouped(bad)));
  for (const std::string& loss : instance->losses()) tell(loss);
  for (const std::string& loss : sink.losses()) tell(loss);
  return closed.is_saved && !result->interrupted;
}

}  // namespace varpulis::app
