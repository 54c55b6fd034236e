#include "apps/varpulis/run/run_options.h"

#include "apps/options/input_options.h"
#include "apps/varpulis/cli/credentials.h"
#include "apps/varpulis/input/written_files.h"
#include "apps/varpulis/run/coverage_report.h"
#include "apps/varpulis/run/table_output.h"
#include "apps/varpulis/text/forecast_table.h"
#include "apps/varpulis/text/statistics_table.h"
#include "engine/loss_report.h"
#include "os/text_file.h"
#include "plan/division.h"

namespace varpulis::app {
namespace {

std::vector<Option> engine_options() {
  const std::vector<Option> of_run = {
      credentials_option(),
      provenance_option(),
      {.name = "svg",
       .kind = ValueKind::file,
       .summary = "Draw the first 500 matches in this self-contained SVG file, with one timeline per step"},
      {.name = "html",
       .kind = ValueKind::file,
       .summary = "Write an alert report for on-call staff to this self-contained HTML file: alerts with their events, "
                  "matches suppressed by a "
                  "condition, near misses and other outputs"},
      {.name = "stats",
       .kind = ValueKind::choice,
       .value_name = "FORMAT",
       .bare_value = "text",
       .summary = "Print final statistics: elapsed time, and rows in, rows out and state per stream. text prints a "
                  "table; json replaces the "
                  "summary with one object on the last line of standard error",
       .choices = {"text", "json"}},
      {.name = "report",
       .kind = ValueKind::file,
       .summary = "Write a run report to this self-contained HTML file: findings, latest outputs, charts of their "
                  "values, rates, and the plan "
                  "with its counters"},
      {.name = "title",
       .kind = ValueKind::text,
       .value_name = "TEXT",
       .summary = "Title of the --html and --report pages. Default: the program name"},
      {.name = "times",
       .kind = ValueKind::choice,
       .value_name = "FORM",
       .default_value = "numbers",
       .summary = "Format of computed times and durations in JSON output: nanoseconds, or strings such as "
                  "2026-03-02T09:00:00Z and 1m5s. "
                  "Human-readable output always uses strings",
       .choices = {"numbers", "text"}},
      {.name = "quiet", .letter = 'q', .summary = "Do not print outputs"},
      {.name = "checkpoint-dir",
       .kind = ValueKind::directory,
       .value_name = "DIR",
       .environment = "VARPULIS_CHECKPOINT_DIR",
       .summary = "Directory for checkpoints. The run resumes from the latest checkpoint in it"},
      {.name = "checkpoint-interval",
       .kind = ValueKind::duration,
       .value_name = "TIME",
       .default_value = "60s",
       .summary = "Interval between checkpoints, such as 90s, 5m or a number of seconds"},
  };
  std::vector<Option> options = plain_engine_options();
  options.insert(std::ranges::find(options, "workers", &Option::name), of_run.begin(), of_run.end());
  options.push_back(
      {.name = "partition-by",
       .kind = ValueKind::text,
       .value_name = "FIELD",
       .summary = "Field by which worker threads should partition events. The program determines the actual key, and a "
                  "warning explains any "
                  "difference"});
  return options;
}

}  // namespace

Option provenance_option() {
  return {.name = "provenance",
          .summary =
              "Add the field _match to every output that derives from a match: the match id, the hash of its rule and "
              "the zero-based positions of "
              "its events in processing order"};
}

std::vector<Option> with_run_options(std::vector<Option> own) {
  for (std::vector<Option> more : {input_options(), engine_options()}) {
    own.insert(own.end(), std::make_move_iterator(more.begin()), std::make_move_iterator(more.end()));
  }
  return own;
}

bool wants_matches(const Invocation& invocation) {
  return invocation.has("provenance") || invocation.has("svg") || invocation.has("html") ||
         invocation.text("output") == "timeline";
}

std::size_t drawings_max_of(const Invocation& invocation) {
  constexpr std::size_t drawings_max = 500;
  return invocation.has("svg") ? drawings_max : 0;
}

live::Deployment::Options deployment_options_of(const Invocation& invocation, const plan::Plan& plan) {
  return {.epoch_size = epoch_size_of(invocation, plan.stages.size(), engine::epoch_events_max(plan)),
          .checkpoint_interval = invocation.duration_ns("checkpoint-interval"),
          .saves_aside = true};
}

live::Instance::Options instance_options_of(const Invocation& invocation, const plan::Plan& plan) {
  return {.engine = engine_options_of(invocation), .steps = deployment_options_of(invocation, plan)};
}

std::function<void(Severity, std::string_view)> teller_of(Session& session) {
  return [&session](Severity severity, std::string_view text) {
    session.error.write(
        fmt::format("{}: {}\n", severity == Severity::note ? "note" : "warning", session.error.shown(text)));
    session.error.flush();
  };
}

std::unique_ptr<live::CheckpointFolder> checkpoints_of(const Invocation& invocation, std::string_view name) {
  if (!invocation.has("checkpoint-dir")) return nullptr;
  return std::make_unique<live::CheckpointFolder>(invocation.text("checkpoint-dir"), name);
}

replay::Recording::Settings recorded_settings(const Invocation& invocation) {
  replay::Recording::Settings settings;
  for (const std::vector<Option>& options : {input_options(), plain_engine_options()}) {
    for (const Option& option : options) {
      if (option.name == "dead-letter" || option.name == "batch-size" || option.name == "workers" ||
          option.name == "threads")
        continue;
      if (invocation.gave(option.name)) settings.emplace_back(option.name, invocation.text(option.name));
    }
  }
  return settings;
}

Result<std::unique_ptr<replay::Recording>> load_recording(const std::string& path, Invocation& invocation,
                                                          const Session& session) {
  VARPULIS_TRY(auto recording, replay::Recording::open(path, session.temporary_directory()));
  for (const auto& [name, value] : recording->settings()) invocation.set(name, value);
  return recording;
}

std::string_view title_misuse(const Invocation& invocation) {
  if (!invocation.has("title")) return {};
  if (!invocation.has("html") && !invocation.has("report")) return "--title requires --html FILE or --report FILE";
  return invocation.text("title").find_first_not_of(" \t\r\n") == std::string::npos ? "--title must not be empty" : "";
}

void check_division(const Invocation& invocation, const plan::Plan& plan, Session& session) {
  if (!invocation.has("partition-by")) return;
  const std::string field = invocation.text("partition-by"), why = plan::obstacle_to_division_by(plan, field);
  if (why.empty()) return;
  session.error.write(fmt::format(
      "warning: --partition-by {} has no effect: {}. Hint: `varpulis explain` shows how rows are partitioned\n", field,
      why));
}

Result<void> check_drawings(const Invocation& invocation, const plan::Plan& plan, Session& session) {
  VARPULIS_CHECK(check_not_read(invocation, {"svg", "html", "report"}));
  for (const std::string_view name : {"svg", "html", "report"}) {
    if (invocation.has(name)) VARPULIS_CHECK(os::check_writable(invocation.text(name)));
  }
  const bool draws = invocation.has("svg") || invocation.text("output") == "timeline";
  const auto has_pattern = [](const plan::Stage& stage) {
    return std::ranges::any_of(stage.operators,
                               [](const catalog::BoundOperator& each) { return each.spec->pattern() != nullptr; });
  };
  if (draws && std::ranges::none_of(plan.stages, has_pattern)) {
    session.error.write(
        "warning: there are no matches to draw, because the program has no patterns. Hint: use --output json to see "
        "the outputs\n");
  }
  return {};
}

int finish_run(const EndedRun& run, const Result<LoopResult>& outcome, Session& session) {
  // Both go into pages, too.
  const auto without_secrets = [&](const std::string& text) {
    return session.secrets == nullptr ? text : session.secrets->hidden(text);
  };
  const Result<LoopResult> result =
      outcome ? outcome : Error(outcome.error().code(), without_secrets(outcome.error().message()));
  run.sink.flush();
  session.out.flush();
  const Result<void> delivered = run.instance.deliver(run.instance.deployment().keeps_state());
  // How old the newest checkpoint is shows before the last one is saved.
  const std::optional<LiveStatistics> live =
      run.live && run.invocation.has("stats") ? std::optional(run.live()) : std::nullopt;
  const Result<live::Instance::Closed> closed = run.instance.close(result && delivered);
  if (closed && !closed->is_saved)
    session.error.write(
        "note: the state was not saved because the output could not be written; the next run emits that output "
        "again\n");
  if (result && closed && closed->is_saved && result->interrupted) {
    session.error.write(
        result->finished
            ? "Interrupted: treated as the end of the input, so open windows and partial matches were closed\n"
            : "Interrupted: open windows and partial matches are saved in the checkpoint; run again with the same "
              "directory to resume\n");
  }
  run.findings.tell(run.instance.input(), session);
  const engine::Statistics statistics = run.instance.engine().statistics();
  RunSummary summary;
  summary.events = statistics.events;
  summary.outputs = statistics.outputs;
  summary.read = run.instance.input().counts();
  summary.could_be_sorted = run.could_be_sorted;
  if (result) {
    summary.resumed_after = result->resumed_after;
    summary.passed_over = result->passed_over;
  }
  if (run.dead_letters != nullptr && run.dead_letters->written() > 0)
    summary.dead_letter_file = run.dead_letters->path();
  summary.losses = engine::loss_report(statistics);
  for (std::string& line : run.instance.losses()) summary.losses.push_back(std::move(line));
  if (result && delivered && closed)
    summary.losses.insert(summary.losses.end(), closed->kept.begin(), closed->kept.end());
  for (std::string& line : run.sink.losses()) summary.losses.push_back(std::move(line));
  // Like printed output, the file has the rows that precede an error.
  const bool writes_table = run.sink.table() != nullptr && (result || statistics.outputs > 0);
  const Result<void> written = writes_table ? run.sink.table()->finish(summary.losses) : Result<void>();
  for (std::string& line : summary.losses) line = without_secrets(line);
  if (session.error.is_terminal() || run.invocation.has("stats")) summary.seconds = run.seconds;
  Result<void> reported;
  if (run.pages.report() != nullptr) {
    run.pages.report()->set_outcome(result, run.seconds, summary.read.bad_records, summary.losses);
    reported = run.pages.report()->write(statistics);
  }
  Result<void> drawn;
  if (run.invocation.has("svg")) {
    report::MatchDrawings drawings = run.sink.drawings();
    drawings.title = run.title;
    drawn = os::write_file(run.invocation.text("svg"), report::matches_svg(drawings));
    if (drawings.left_out > 0)
      summary.losses.push_back(fmt::format("{} matches were not drawn: the limit is {} per page", drawings.left_out,
                                           drawings.matches.size()));
  }
  if (drawn && run.pages.alerts() != nullptr) {
    report::AlertPageFacts facts{.title = run.invocation.text("title"),
                                 .program_name = run.title,
                                 .inputs = run.inputs,
                                 .events = statistics.events,
                                 .failure = {},
                                 .why_not = {},
                                 .why_not_note = {},
                                 .stop_reasons = {}};
    if (!result) facts.failure = result.error().message();
    const bool is_whole = result && result->finished && !result->interrupted && result->resumed_after == 0;
    drawn = run.pages.alerts()->write(std::move(facts), *run.instance.plan(), is_whole ? run.again : nullptr);
    const std::uint64_t alerts = run.pages.alerts()->log().alert_count();
    if (alerts > report::AlertLog::alerts_max)
      summary.losses.push_back(fmt::format("{} of {} alerts were omitted from the page: the limit is {}",
                                           alerts - report::AlertLog::alerts_max, alerts,
                                           report::AlertLog::alerts_max));
  }
  auto coverage = engine::rule_coverage(run.instance.engine().plan(), statistics);
  // The checkpoint of an earlier release has no such counts.
  if (coverage && !coverage->has_input && summary.resumed_after > 0 && summary.resumed_after == summary.events)
    coverage.reset();
  const Result<void> covered =
      coverage && result ? check_coverage(*coverage, run.invocation.has("strict"), session) : Result<void>();
  if (run.invocation.text("stats") == "json") {
    std::string object = summary_json(summary, statistics);
    if (coverage) object.insert(object.size() - 1, R"(, "coverage": )" + coverage->json().text());
    if (live) object.replace(object.size() - 1, 1, fmt::format(R"(, "live": {}}})", live_statistics_json(*live)));
    session.error.write(object + "\n");
  } else {
    session.error.write(summary_text(summary));
    if (coverage) session.error.write(coverage_text(*coverage, run.invocation.has("stats")));
    const std::string forecasts = forecast_table(statistics);
    if (!forecasts.empty()) session.error.write("\n" + forecasts);
    if (run.invocation.has("stats")) session.error.write("\n" + statistics_table(statistics));
    if (live) session.error.write("\n" + live_statistics_text(*live));
  }
  for (const Error* error : {result ? nullptr : &result.error(), delivered ? nullptr : &delivered.error(),
                             closed ? nullptr : &closed.error(), written ? nullptr : &written.error(),
                             reported ? nullptr : &reported.error(), drawn ? nullptr : &drawn.error()}) {
    if (error != nullptr) return fail(session, *error);
  }
  return covered ? exit_fine : fail(session, covered.error());
}

}  // namespace varpulis::app
