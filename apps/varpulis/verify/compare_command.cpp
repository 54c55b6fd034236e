#include "apps/varpulis/cli/commands.h"
#include "apps/varpulis/input/rule_source.h"
#include "apps/varpulis/input/written_files.h"
#include "apps/varpulis/verify/compared_versions.h"
#include "compare/render.h"
#include "os/text_file.h"
#include "replay/recording.h"

namespace varpulis::app {
namespace {

/// Empty: they go together.
std::string_view misuse_of_compare(const std::vector<std::string>& files) {
  if (replay::names_recording(files[1]) && !has_sigma_rules(files[1]))
    return "NEW must be a program file, got a recording. Hint: pass the recording as OLD or as EVENTS";
  if (replay::names_recording(files[0]) && !has_sigma_rules(files[0]))
    return files.size() > 2 ? "event files cannot be used with a recording, which contains its own events. Hint: omit "
                              "the event files"
                            : "";
  if (files.size() > 2) return {};
  return "no events specified. Hint: pass an event file, or - for standard input: `varpulis compare old.vpl new.vpl "
         "events.jsonl`";
}

bool fails_on(const Invocation& invocation, compare::Fate fate) {
  const std::vector<std::string> asked =
      invocation.has("fail-on") ? invocation.all("fail-on") : std::vector<std::string>{"any"};
  return std::ranges::any_of(asked, [&](const std::string& each) { return each == "any" || each == name(fate); });
}

Result<int> run_compare(const Invocation& invocation, Session& session) {
  constexpr std::size_t on_page_default = 200;
  const std::vector<std::string>& files = invocation.positionals;
  if (const std::string_view wrong = misuse_of_compare(files); !wrong.empty()) return usage_error(session, wrong);
  if (const Result<void> is_free = check_not_read(invocation, {"html"}); !is_free)
    return usage_error(session, is_free.error().message());
  const std::string page = invocation.text("html");
  VARPULIS_CHECK(page.empty() ? Result<void>() : os::check_writable(page));
  const std::vector<std::string> events =
      files.size() > 2 ? std::vector(files.begin() + 2, files.end()) : std::vector{files[0]};
  VARPULIS_TRY(const compare::Comparison found, compare_files(files[0], files[1], events, invocation, session));
  session.out.write(invocation.text("format") == "json" ? comparison_json({}, found, invocation, session)
                                                        : comparison_text(found, invocation, session));
  if (!page.empty()) {
    const std::size_t listed =
        invocation.has("limit") ? static_cast<std::size_t>(invocation.integer("limit")) : on_page_default;
    const std::string markup = compare::render_page(found, events, listed);
    VARPULIS_CHECK(os::write_file(page, markup));
  }
  const auto is_found = [&](compare::Fate fate) {
    return found.difference.count(fate) > 0 && fails_on(invocation, fate);
  };
  return std::ranges::any_of(compare::fates, is_found) ? exit_found : exit_fine;
}

}  // namespace

Command compare_command() {
  std::vector<Option> options = {
      format_option("Output format", {"text", "json"}),
      {.name = "html", .kind = ValueKind::file, .summary = "Also write a self-contained HTML report"},
      {.name = "fail-on",
       .kind = ValueKind::choice,
       .value_name = "WHICH",
       .default_value = "any",
       .summary = "Kind of difference that causes exit status 3",
       .choices = {"any", "gained", "lost", "changed", "never"},
       .repeated = true},
  };
  options = with_sigma_options(std::move(options));
  return {
      .name = "compare",
      .summary = "Compare the alerts of two program versions on the same events",
      .description =
          "Runs both versions on the same events and compares their outputs, .alert messages and the rows for each "
          "sink. A removed or redirected "
          ".alert or .to counts as lost. For each gained, lost or changed alert, the report shows its events, the "
          "program change responsible, and "
          "the condition that prevented the alert in the other version. Nothing is sent to external systems.",
      .examples =
          {{"show the effect of a change on one day of alerts", "varpulis compare rules.vpl new-rules.vpl day.jsonl"},
           {"in CI: fail if an alert is lost, and write a report for review",
            "varpulis compare rules.vpl new-rules.vpl monday.jsonl tuesday.jsonl --fail-on lost --html changes.html"},
           {"compare with a recorded pipeline", "varpulis compare recording new-rules.vpl --fail-on never"}},
      .positionals = {{.name = "OLD",
                       .summary = "Old program, or a recording (which contains the program and events)",
                       .required = true},
                      {.name = "NEW", .summary = "New program", .required = true},
                      {.name = "EVENTS",
                       .summary = "Event files (merged by timestamp), a recording, or - for standard input",
                       .repeated = true}},
      .options = with_options_of_compare(std::move(options)),
      .failure = "a program is invalid, or a file cannot be read or written",
      .found = "alerts differ; see --fail-on",
      .run = &run_compare};
}

}  // namespace varpulis::app
