#include "apps/options/program_changes.h"
#include "apps/varpulis/cli/commands.h"
#include "apps/varpulis/input/program_file.h"
#include "apps/varpulis/verify/compared_versions.h"
#include "live/stored_states.h"
#include "plan/changes_json.h"
#include "vpl/program_path.h"

namespace varpulis::app {
namespace {

Result<std::vector<state::BlobName>> parts_of_state(const std::string& folder) {
  VARPULIS_TRY(const std::vector<live::StoredState> states, live::stored_states(folder));
  if (states.size() > 1) {
    return Error(ErrorCode::invalid_argument,
                 fmt::format("{} contains state from several commands. Hint: pass one of its subdirectories to "
                             "--state, such as {}",
                             folder, states[0].folder));
  }
  if (states[0].is_of_release_0_1) {
    return Error(
        ErrorCode::unsupported,
        fmt::format("cannot compare with {}: release 0.1 stored this state without stream names, so only the "
                    "same program can resume from it. Hint: run the unchanged program once with this release to "
                    "upgrade the state",
                    states[0].path));
  }
  std::vector<state::BlobName> names;
  for (const live::StoredState::Part& part : states[0].parts) names.push_back(part.name);
  return names;
}

Result<int> run(const Invocation& invocation, Session& session) {
  const std::vector<std::string>& given = invocation.positionals;
  const auto programs_end = given.begin() + std::min<std::ptrdiff_t>(std::ssize(given), 2);
  const std::vector<std::string> files(given.begin(), programs_end);
  std::vector<std::string> events = invocation.all("events");
  events.insert(events.end(), programs_end, given.end());
  const bool has_state = invocation.has("state");
  const bool is_third_program = std::ranges::any_of(events, &vpl::is_program_path);
  if (!events.empty() && std::ranges::count(files, "-") > 0)
    return fail(session,
                "cannot read a program from standard input when events are specified, because programs are read twice. "
                "Hint: pass both "
                "programs as files");
  if (is_third_program || (files.size() == 1 && (!has_state || !events.empty())))
    return usage_error(session,
                       "wrong number of programs. Hint: compare two versions with `varpulis plan old.vpl new.vpl "
                       "[EVENTS...]`, or one version and stored state "
                       "with `varpulis plan new.vpl --state DIR`");
  for (const Option& option : events.empty() ? with_options_of_compare({}) : std::vector<Option>()) {
    if (!invocation.gave(option.name)) continue;
    return usage_error(
        session,
        fmt::format("--{} requires events, but none were specified. Usage: varpulis plan old.vpl new.vpl EVENTS...",
                    option.name));
  }
  std::vector<std::shared_ptr<const plan::Plan>> plans;
  for (const std::string& file : files) {
    VARPULIS_TRY(const std::string text, read_program(file));
    const ProgramText program{.name = file, .text = text, .input_ends = false};
    // The comparison prints the warnings.
    std::shared_ptr<const plan::Plan> quietly =
        events.empty() ? nullptr : compile(program, sema::Purpose::simulate, session).plan;
    plans.push_back(quietly ? std::move(quietly) : load(program, sema::Purpose::simulate, session));
    if (!plans.back()) return exit_failed;
  }
  VARPULIS_TRY(const auto stored,
               has_state ? parts_of_state(invocation.text("state")) : plan::state_parts(*plans.front()));
  const std::vector<plan::StreamChange> changes = plan::match_state(stored, *plans.back()).changes;
  const bool is_json = invocation.text("format") == "json";
  const std::string report = is_json ? plan::changes_json(changes) : changes_text(changes, true);
  if (events.empty()) return print_result(session, is_json ? report + "\n" : report);
  VARPULIS_TRY(const compare::Comparison found, compare_files(files[0], files[1], events, invocation, session));
  if (is_json) session.out.write(comparison_json(JsonObject().set_json("changes", report), found, invocation, session));
  else session.out.write(report + "\n" + comparison_text(found, invocation, session));
  return exit_fine;
}

}  // namespace

Command plan_command() {
  return {.name = "plan",
          .summary = "Preview which state a program update preserves or resets",
          .description =
              "Reports for each stream whether it is unchanged, changed with its state preserved, or reset, and why. "
              "Changing conditions, numeric "
              "values or outputs preserves state; changing keys, steps or sources, or shortening a window, resets it. "
              "`run` applies "
              "the same rules when it resumes "
              "from the checkpoint of another version and when --watch reloads the file.\n\n"
              "If events are specified, the command also reports which alerts would be gained, lost or changed, as "
              "`compare` does.",
          .examples = {{"preview an update", "varpulis plan rules.vpl new-rules.vpl"},
                       {"include the effect on one day of alerts", "varpulis plan rules.vpl new-rules.vpl day.jsonl"},
                       {"compare with the stored state of a pipeline", "varpulis plan new-rules.vpl --state state/"}},
          .positionals = {{.name = "FILES",
                           .summary = "Old program, new program, and optionally event files or a recording",
                           .required = true,
                           .repeated = true}},
          .options = with_options_of_compare(
              {{.name = "state",
                .kind = ValueKind::file,
                .value_name = "DIR",
                .summary = "Checkpoint directory (--checkpoint-dir of `run`) to compare the new program with"},
               {.name = "events",
                .letter = 'e',
                .kind = ValueKind::file,
                .summary = "Event file, as an alternative to listing event files after the programs",
                .repeated = true},
               format_option("Output format", {"text", "json"})}),
          .failure = "a program is invalid or cannot be read, or no stored state was found",
          .run = &run};
}

}  // namespace varpulis::app
