#include "apps/varpulis/run/event_loop.h"

#include "apps/options/absent_types.h"
#include "apps/options/program_changes.h"
#include "apps/varpulis/run/coverage_report.h"
#include "apps/varpulis/text/listing.h"

namespace varpulis::app {
namespace {

Result<void> restore(live::Deployment& deployment, codec::EventReader& reader, const LoopOptions& options, Session& session) {
  const live::Deployment::Resumed& resumed = deployment.resumed();
  std::size_t damaged_told = 0;
  for (bool is_done = false; !is_done && !session.interrupted;) {
    const Result<bool> step = deployment.resume(reader);
    for (; damaged_told < resumed.damaged.size(); ++damaged_told) {
      session.error.write(fmt::format("warning: skipped the corrupt checkpoint {}\n", resumed.damaged[damaged_told]));
    }
    if (!step) return step.error();
    is_done = *step;
  }
  for (const std::string& name : resumed.inputs.other_inputs) {
    session.error.write(fmt::format(
        "note: {} differs from the input recorded by the checkpoint in {}: processing all of its events with the "
        "restored state\n",
        name, options.checkpoints->path()));
  }
  if (const std::string changes = changes_text(resumed.changes, false); !changes.empty()) {
    session.error.write(fmt::format("note: the program has changed since the checkpoint:\n{}", changes));
  }
  return {};
}

}  // namespace

Result<LoopResult> run_loop(live::Deployment& deployment, codec::EventReader& reader, const LoopOptions& options, Session& session) {
  VARPULIS_CHECK(restore(deployment, reader, options, session));
  if (options.after_resume) options.after_resume();
  // What was told so far is to be read while the program runs, and if it crashes.
  if (options.between_steps) session.error.flush();
  ProgressLine own_line(session.error);
  ProgressLine& progress = options.line == nullptr ? own_line : *options.line;
  using Step = live::Deployment::Step;
  Step step = Step::went_on;
  WarningReader warning_reader(reader, session);
  EarlyCoverageReport coverage(deployment.engine().plan());
  while (step == Step::went_on && !session.interrupted && session.out.is_open()) {
    Result<Step> taken = deployment.step(warning_reader);
    if (taken && *taken == Step::held_up) {
      deployment.wait_for_room();
      taken = Step::went_on;
    }
    if (!taken) {
      progress.clear();
      return taken.error();
    }
    step = *taken;
    if (options.status) progress.update(options.status);
    else if (options.draws_progress) progress.update(deployment.events(), reader.progress());
    if (options.findings != nullptr) options.findings->tell(reader, session, false);
    if (!options.between_steps || step != Step::went_on) continue;
    if (options.findings != nullptr && deployment.events() > 0) coverage.after_events(deployment.engine(), session);
    if (const Result<void> done = options.between_steps(); !done) {
      progress.clear();
      return done.error();
    }
  }
  progress.clear();
  deployment.drain();
  // Ctrl-C in a pipeline often closes the pipe at the same moment: the interrupt counts.
  const bool reached_end = step == Step::input_ended && !session.interrupted;
  LoopResult result{.events = deployment.events(), .resumed_after = deployment.resumed().after, .passed_over = deployment.resumed().inputs.passed_over};
  if (reached_end && result.resumed_after == 0 && options.tells_absent_types) {
    for (const std::string& sentence : absent_types(deployment.engine().projection(), deployment.types_occurred()))
      session.error.write(fmt::format("note: {}\n", session.error.shown(sentence)));
  }
  result.interrupted = session.interrupted && !reached_end;
  result.finished = (reached_end && !(options.stays_open && options.stays_open())) || (result.interrupted && options.checkpoints == nullptr);
  VARPULIS_CHECK(deployment.end(reader, result.finished));
  return result;
}

}  // namespace varpulis::app
