#include "apps/options/input_options.h"
#include "apps/varpulis/cli/commands.h"
#include "apps/varpulis/input/program_file.h"
#include "apps/varpulis/input/rule_source.h"
#include "apps/varpulis/run/run_options.h"
#include "base/digits.h"
#include "input/ordering.h"
#include "library/run_clock.h"
#include "whynot/investigate.h"
#include "whynot/render_json.h"
#include "whynot/render_text.h"

namespace varpulis::app {
namespace {

/// Bad records of a pass over the input. Every pass meets the same ones.
class PassedOver final : public codec::BadRecords {
 public:
  void begin_pass() { count_ = 0; }
  void add(const codec::BadRecord& record) override {
    if (first_.empty()) first_ = fmt::format("line {}: {}", record.line, record.cause);
    count_max_ = std::max(count_max_, ++count_);
  }
  /// Empty: there were none.
  [[nodiscard]] std::string text() const {
    if (count_max_ == 0) return {};
    return count_max_ == 1
               ? fmt::format("skipped a malformed input record at {}", first_)
               : fmt::format("skipped {} malformed input records; the first is at {}", grouped(count_max_), first_);
  }

 private:
  std::uint64_t count_ = 0, count_max_ = 0;
  std::string first_;
};

Result<int> run(const Invocation& given, Session& session) {
  Invocation invocation = given;
  whynot::Question question{.rule = invocation.text("rule"), .where = invocation.text("where")};
  question.runs_max = static_cast<std::size_t>(invocation.integer("runs"));
  if (invocation.has("around")) {
    question.around = whynot::Moment::parse(invocation.text("around"));
    if (!question.around)
      return usage_error(
          session,
          fmt::format(
              "--around must be a time such as 2026-03-02T10:02:00Z or 10:02, or a duration after the first event "
              "such as 90s, got `{}`",
              invocation.text("around")));
  }
  if (invocation.has("span")) question.span = invocation.duration_ns("span");
  const std::string path = invocation.text("events");
  const bool is_recorded =
      replay::names_recording(invocation.positionals[0]) && !has_sigma_rules(invocation.positionals[0]);
  if (path.empty() != is_recorded || path == "-")
    return usage_error(
        session,
        is_recorded    ? "--events cannot be used with a recording, which contains its own events. Hint: omit --events"
        : path.empty() ? "no events specified. Hint: add --events FILE, or pass a recording instead of the program"
                       : "--events cannot be standard input, because the events are read several times. Hint: save "
                         "them to a file first");
  if (const std::string_view option = given_sigma_option(invocation); is_recorded && !option.empty())
    return usage_error(session, fmt::format("--{} does not apply to a recording. Hint: remove the option", option));
  std::unique_ptr<replay::Recording> recording;
  ProgramText program{.name = invocation.positionals[0], .text = {}};
  if (is_recorded) {
    VARPULIS_TRY(recording, load_recording(program.name, invocation, session));
    program = recording->program_without_state();
  } else {
    VARPULIS_TRY(program, read_rules(program.name, invocation, session));
  }
  if (!load(program, sema::Purpose::simulate, session)) return exit_failed;

  PassedOver passed_over;
  RunClock clock(session.interrupted);
  codec::OrderingOptions ordering{.temporary_directory = session.temporary_directory()};
  const auto open_events = [&](const plan::Plan& plan) -> Result<std::unique_ptr<codec::EventReader>> {
    codec::ReaderOptions input = reader_options(invocation, path);
    use_declarations(input, plan);
    input.bad_records = &passed_over;
    passed_over.begin_pass();
    if (!recording) return codec::open_ordered_reader(input, ordering);
    return recording->read(plan, session.catalog, clock, {.input = input});
  };
  const whynot::Case of = case_of(program, open_events, session, outside_of(session));
  VARPULIS_TRY(whynot::Answer answer, whynot::investigate(of, question));
  if (std::string note = passed_over.text(); !note.empty()) answer.notes.push_back(std::move(note));
  if (recording && recording->first_position() > 0) {
    answer.notes.emplace_back(
        "the recording starts from saved state, but this analysis starts with empty state, so windows and partial "
        "matches from earlier events are "
        "missing");
  }
  session.out.write(invocation.has("json") ? whynot::render_json(answer) + "\n" : whynot::render_text(answer));
  return exit_fine;
}

}  // namespace

Command whynot_command() {
  std::vector<Option> options = {
      {.name = "rule",
       .letter = 'r',
       .kind = ValueKind::text,
       .value_name = "STREAM",
       .summary = "The stream that was expected to match",
       .required = true},
      {.name = "events",
       .letter = 'e',
       .kind = ValueKind::file,
       .summary = "Event file (.evt, JSON Lines or CSV). Omit for a recording"},
      text_option("where", "CONDITION",
                  "Condition that selects the events to investigate, in VPL or, for a rule that uses SQL, in SQL. "
                  "Default: all events"),
      text_option("around", "TIME",
                  "Time to investigate: a timestamp such as 2026-03-02T10:02:00Z, a time of day such as 10:02, or a "
                  "duration after the first "
                  "event such as 90s. Default: the whole input"),
      duration_option("span",
                      "Time range before and after --around, such as 90s or 5m. Default: the rule's `within`, or 10m"),
      integer_option(
          "runs", "N",
          "Number of partial matches to show in detail, closest first. For the rest, only the outcome is shown")
          .or_default("3")
          .within(1, INT64_MAX),
      {.name = "json", .summary = "Print the result as one JSON object"},
  };
  options = with_sigma_options(std::move(options));
  options.push_back(equal_times_option());
  for (Option& each : input_options()) {
    if (each.name != "dead-letter" && each.name != "strict") options.push_back(std::move(each));
  }
  return {.name = "whynot",
          .summary = "Explain why a rule did not match",
          .description =
              "Runs the program on the events in timestamp order and traces the partial matches that the selected "
              "events started: how far each "
              "advanced, which events it rejected and why, with their values, and what ended it. The command then "
              "reruns the program with one "
              "change to the rule at a time, such as a longer timeout, a relaxed condition or one event fewer. Changes "
              "that would produce a match "
              "are listed, closest first.\n\n"
              "For a stream without a pattern, the command reports which operator dropped the events.",
          .examples =
              {{"find out why one user raised no alert",
                "varpulis whynot rules.vpl --rule Guessed --events day.jsonl --where 'user == \"u42\"' --around 10:02"},
               {"find out why a rule never matches", "varpulis whynot rules.vpl --rule Guessed --events day.jsonl"},
               {"investigate a recorded pipeline", "varpulis whynot recording --rule Guessed"}},
          .positionals = {{.name = "PROGRAM",
                           .kind = ValueKind::file,
                           .summary = "Program file, or a recording (which contains the program and events)",
                           .required = true}},
          .options = std::move(options),
          .failure = "the program or condition is invalid, the stream does not exist, or a file cannot be read",
          .run = &run};
}

}  // namespace varpulis::app
