#include "apps/varpulis/cli/commands.h"
#include "apps/varpulis/input/program_file.h"
#include "apps/varpulis/state/stored_states.h"
#include "apps/varpulis/text/program_changes.h"
#include "plan/changes_json.h"

namespace varpulis::app {
namespace {

Result<std::vector<state::BlobName>> parts_of_state(const std::string& folder) {
  VARPULIS_TRY(const std::vector<StoredState> states, stored_states(folder));
  if (states.size() > 1) {
    return Error(ErrorCode::invalid_argument, fmt::format("{} has the states of several commands; name one of their folders, such as {}", folder, states[0].folder));
  }
  if (states[0].is_of_release_0_1) {
    return Error(ErrorCode::unsupported, fmt::format("{} was stored by release 0.1, which did not name the parts: it goes on with the same program only, and has "
                                                     "names after that",
                                                     states[0].path));
  }
  std::vector<state::BlobName> names;
  for (const StoredState::Part& part : states[0].parts) names.push_back(part.name);
  return names;
}

int run(const Invocation& invocation, Session& session) {
  const std::vector<std::string>& files = invocation.positionals;
  const bool has_state = invocation.has("state");
  if (files.size() > 2 || (files.size() == 1 && !has_state)) {
    session.error.write("Error: plan compares two versions of a program, `varpulis plan old.vpl new.vpl`, or one with a state, `varpulis plan new.vpl --state FOLDER`\n");
    return exit_usage;
  }
  std::vector<std::shared_ptr<const plan::Plan>> plans;
  for (const std::string& file : files) {
    const Result<std::string> text = read_program(file);
    if (!text) return fail(session, text.error());
    plans.push_back(load({.name = file, .text = *text}, sema::Purpose::simulate, session));
    if (!plans.back()) return exit_failed;
  }
  const Result<std::vector<state::BlobName>> stored = has_state ? parts_of_state(invocation.text("state")) : plan::state_parts(*plans.front());
  if (!stored) return fail(session, stored.error());
  const std::vector<plan::StreamChange> changes = plan::match_state(*stored, *plans.back()).changes;
  session.out.write(invocation.text("format") == "json" ? plan::changes_json(changes) + "\n"
                                                        : changes_text(changes, true));
  return exit_fine;
}

}  // namespace

Command plan_command() {
  return {.name = "plan",
          .summary = "Tell what a changed program goes on with, before it takes the place of another",
          .description = "For each stream: whether it goes on as it is, goes on with its state under another definition, or begins anew, and why. "
                         "Other conditions, numbers and outputs keep the state; other keys, windows, steps and sources do not. `run` does the same "
                         "when it goes on from a checkpoint of another version, and with --watch when the file changes.",
          .examples = {{"what a change means", "varpulis plan rules.vpl new-rules.vpl"},
                       {"against what a run has stored", "varpulis plan new-rules.vpl --state state/"}},
          .positionals = {{.name = "FILES", .kind = ValueKind::file, .summary = "The program as it is, and as it is to be", .required = true, .repeated = true}},
          .options = {{.name = "state",
                       .kind = ValueKind::file,
                       .value_name = "FOLDER",
                       .summary = "The --checkpoint-dir of a run: compare the last program with what is stored there"},
                      format_option("text or json", {"text", "json"})},
          .failure = "a program is invalid or cannot be read, or there is no state",
          .run = &run};
}

}  // namespace varpulis::app
