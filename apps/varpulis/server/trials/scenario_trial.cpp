#include "apps/varpulis/server/trials/trial_kinds.h"
#include "scenario/runner.h"
#include "server/trials.h"
#include "vpl/render_text.h"

namespace varpulis::app {
namespace {

/// With the program of the trial. A section that is added stands last, so that lines keep their numbers.
Result<scenario::ScenarioFile> scenario_of_trial(const Trial& trial) {
  std::string text = trial.given("scenario");
  if (!text.ends_with('\n')) text += '\n';
  if (!text.starts_with("--- program") && text.find("\n--- program") == std::string::npos) text += "--- program\n";
  VARPULIS_TRY(scenario::ScenarioFile file, scenario::parse_scenario("scenario", text));
  scenario::Section& program = *file.find("program");
  program.options.clear();
  program.text = trial.source;
  return file;
}

/// What the runner has rewritten, without the program: that is the editor's.
Result<std::string> without_program(const std::string& rewritten) {
  VARPULIS_TRY(scenario::ScenarioFile file, scenario::parse_scenario("scenario", rewritten));
  std::erase_if(file.sections, [](const scenario::Section& section) { return section.kind == "program"; });
  return scenario::write_scenario(file);
}

}  // namespace

Result<TrialAnswer> try_scenario(const Trial& trial) {
  VARPULIS_TRY(const scenario::ScenarioFile file, scenario_of_trial(trial));
  const engine::Compilation compilation = trial.compile_to_run();
  if (!compilation.plan) return mistakes_of(compilation);
  VARPULIS_CHECK(check_triable(*compilation.plan));
  const auto render = [](const Diagnostics& diagnostics, const vpl::SourceMap& sources) {
    return diagnostic_text(diagnostics, sources, false);
  };
  const scenario::Outcome outcome = scenario::run_scenario(file, {.catalog = trial.catalog,
                                                                  .configuration = {},
                                                                  .read_file = &refuse_file,
                                                                  .render = render,
                                                                  .outside = trial.outside()});
  JsonObject answer;
  answer.set("passed", outcome.passed).set("title", file.title).set("explanation", outcome.explanation);
  if (outcome.rewritten) {
    VARPULIS_TRY(const std::string rewritten, without_program(*outcome.rewritten));
    answer.set("rewritten", rewritten);
  }
  return TrialAnswer{.rest = answer.text()};
}

}  // namespace varpulis::app
