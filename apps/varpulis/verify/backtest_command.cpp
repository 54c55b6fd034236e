#include <cmath>
#include <string>

#include "apps/options/absent_types.h"
#include "apps/options/input_options.h"
#include "apps/options/run_summary.h"
#include "apps/options/text_table.h"
#include "apps/options/thread_options.h"
#include "apps/varpulis/cli/commands.h"
#include "apps/varpulis/cli/credentials.h"
#include "apps/varpulis/input/input_findings.h"
#include "apps/varpulis/input/program_file.h"
#include "apps/varpulis/input/written_files.h"
#include "backtest/backtest.h"
#include "backtest/outcome.h"
#include "backtest/parameters.h"
#include "backtest/render.h"
#include "backtest/wording.h"
#include "base/digits.h"
#include "base/display_width.h"
#include "codec/dead_letter.h"
#include "formats/core_formats.h"
#include "os/text_file.h"

namespace varpulis::app {
namespace {

// The outcome of a backtest for the terminal.
using backtest::earlier;
using backtest::later;
using backtest::Outcome;

constexpr std::size_t chart_rows_max = 15;
constexpr std::size_t bar_columns = 12;

/// Of a combination; none: of the program as written.
void add_row(std::vector<TableColumn>& columns, const Outcome& outcome, std::optional<std::size_t> combination) {
  auto column = columns.begin();
  (column++)->cells.emplace_back(!combination ? "baseline" : combination == outcome.chosen() ? "chosen" : "");
  for (std::size_t p = 0; p < outcome.grid.parameters().size(); ++p) {
    const data::Value& value = combination ? outcome.grid.value(*combination, p) : outcome.grid.parameters()[p].written;
    (column++)->cells.push_back(one_line(backtest::literal_text(value)));
  }
  const backtest::Scores& scores = combination ? outcome.scores[*combination] : outcome.written;
  (column++)->cells.push_back(backtest::percent_text(scores[earlier].f1()));
  for (std::string& cell : backtest::score_cells(scores[later])) (column++)->cells.push_back(std::move(cell));
}

std::string table_of(const Outcome& outcome, std::size_t top) {
  std::vector<TableColumn> columns(1);
  const auto add_column = [&](std::string_view heading) {
    columns.push_back({.heading = one_line(heading), .is_number = true});
  };
  for (const backtest::Parameter& parameter : outcome.grid.parameters()) add_column(parameter.name);
  add_column("training: F1");
  add_column("test: alerts");
  for (std::size_t i = 1; i < backtest::score_headings.size(); ++i) add_column(backtest::score_headings[i]);
  const std::size_t shown = std::min(top, outcome.ranking.size());
  for (std::size_t i = 0; i < shown; ++i) add_row(columns, outcome, outcome.ranking[i]);
  add_row(columns, outcome, std::nullopt);
  std::string table = text_table(columns);
  if (shown == outcome.ranking.size()) return table;
  return fmt::format("{}top {} of {} on the training set; use --top to show more\n", table, grouped(shown),
                     grouped(outcome.ranking.size()));
}

std::string bar(std::optional<double> share, const std::string& text) {
  const auto full = static_cast<std::size_t>(std::lround(share.value_or(0) * bar_columns));
  std::string out;
  for (std::size_t i = 0; i < bar_columns; ++i) out += i < full ? "█" : "·";
  return fmt::format("{} {}", out, text);
}

std::string chart_of(const Outcome& outcome, std::size_t parameter) {
  const std::vector<std::size_t> all = backtest::neighbours(outcome, parameter);
  const std::size_t step = (all.size() + chart_rows_max - 1) / chart_rows_max;
  std::uint64_t longest = 1;
  for (const std::size_t each : all) longest = std::max(longest, outcome.scores[each][later].time_to_alert.value_or(0));
  std::vector<TableColumn> columns = {
      {},
      {.heading = one_line(outcome.grid.parameters()[parameter].name), .is_number = true},
      {.heading = "precision"},
      {.heading = "recall"},
      {.heading = "time to alert"}};
  for (std::size_t i = outcome.grid.choice(outcome.ranking.front(), parameter) % step; i < all.size(); i += step) {
    const backtest::Score& score = outcome.scores[all[i]][later];
    const double wait = static_cast<double>(score.time_to_alert.value_or(0)) / static_cast<double>(longest);
    add_row(columns, {std::string(all[i] == outcome.chosen() ? "chosen" : ""),
                      one_line(backtest::literal_text(outcome.grid.value(all[i], parameter))),
                      bar(score.precision(), backtest::percent_text(score.precision())),
                      bar(score.recall(), backtest::percent_text(score.recall())),
                      bar(wait, backtest::wait_text(score.time_to_alert))});
  }
  return fmt::format("test set {}{}\n{}", one_line(backtest::neighbours_text(outcome, parameter)),
                     step == 1 ? "" : fmt::format(" (one value in {}; --html shows all)", step), text_table(columns));
}

/// The halves, a table of the `top` best combinations, a chart for each parameter, and the verdict.
std::string backtest_text(const Outcome& outcome, std::size_t top) {
  std::string out =
      fmt::format("{}\n{}\n\n", backtest::half_text(outcome, earlier), backtest::half_text(outcome, later));
  if (!outcome.grid.parameters().empty()) out += table_of(outcome, top) + "\n";
  for (std::size_t p = 0; p < outcome.grid.parameters().size(); ++p) {
    if (outcome.grid.parameters()[p].values.size() > 1) out += chart_of(outcome, p) + "\n";
  }
  for (const std::string& sentence : backtest::verdict(outcome)) out += one_line(sentence) + "\n";
  return out;
}

constexpr std::string_view events_format = "input-format";

std::vector<std::string> history_paths(const Invocation& invocation) {
  if (invocation.positionals.size() == 1) return {"-"};
  return {invocation.positionals.begin() + 1, invocation.positionals.end()};
}

Result<backtest::Incidents> incidents_of(const Invocation& invocation) {
  codec::ReaderOptions options;
  options.path = invocation.text("incidents");
  VARPULIS_TRY(options.text, os::read_file(options.path));
  options.format = options.path.ends_with(".jsonl") || options.path.ends_with(".json") ? nullptr : &codec::csv_format();
  return backtest::read_incidents(std::move(options));
}

backtest::TimeNotation notation_of(const Invocation& invocation, const plan::Plan& plan) {
  codec::ReaderOptions events = reader_options(invocation, {}, events_format);
  use_declarations(events, plan);
  // Until the events are read, any year will do to check the syntax; 2000 has a 29 February.
  const EventTime leap_year = event_time({.year = 2000}).value_or(EventTime());
  return {.words = std::move(events.times),
          .unit = events.decode.time_unit,
          .span = {.first = leap_year, .last = leap_year}};
}

void tell_losses(const codec::EventReader& reader, const codec::DeadLetterFile* dead_letters, Session& session) {
  InputFindings().tell(reader, session);
  RunSummary summary;
  summary.read = reader.counts();
  if (dead_letters != nullptr && dead_letters->written() > 0) summary.dead_letter_file = dead_letters->path();
  // The first line counts outputs, of which each combination has its own.
  const std::string text = summary_text(summary);
  const std::string_view losses = std::string_view(text).substr(text.find('\n') + 1);
  if (!losses.empty())
    session.error.write(fmt::format("warning: some input was skipped or altered while reading\n{}", losses));
}

Result<backtest::Outcome> outcome_of(backtest::Question question, const Invocation& invocation, Session& session) {
  std::unique_ptr<codec::DeadLetterFile> dead_letters;
  if (keeps_bad_records(invocation))
    dead_letters = std::make_unique<codec::DeadLetterFile>(invocation.text("dead-letter"));
  const auto parallel =
      parallel_reading(threads_of(invocation), question.written->stages.size() * question.grid.size());
  std::vector<codec::ReaderOptions> inputs;
  for (const std::string& path : history_paths(invocation)) {
    inputs.push_back(reader_options(invocation, path, events_format));
    inputs.back().decode.time_use = "a backtest";
    use_declarations(inputs.back(), *question.written);
    inputs.back().bad_records = dead_letters.get();
    inputs.back().parallel = parallel;
  }
  const auto note = [&](std::string_view text) {
    session.error.write(fmt::format("note: {}\n", text));
    session.error.flush();
  };
  codec::TimeSpan span;
  const codec::OrderingOptions ordering{
      .temporary_directory = session.temporary_directory(), .note = note, .span = &span};
  VARPULIS_TRY(const std::unique_ptr<codec::EventReader> reader, codec::open_ordered_reader(inputs, ordering));
  const auto tell_types = [&](const data::Projection& read, const std::vector<std::string>& occurred) {
    for (const std::string& line : absent_types(read, occurred))
      session.error.write(fmt::format("warning: {}\n", one_line(line)));
  };
  Result<backtest::Outcome> outcome =
      backtest::run_backtest(std::move(question), {.reader = *reader,
                                                   .span = span,
                                                   .goes_on = [&] { return !session.interrupted; },
                                                   .note = note,
                                                   .types = tell_types});
  tell_losses(*reader, dead_letters.get(), session);
  if (dead_letters) VARPULIS_CHECK(dead_letters->close());
  return outcome;
}

Result<int> report_outcome(const backtest::Outcome& outcome, const Invocation& invocation, Session& session) {
  for (const std::string& line : outcome.warnings) session.error.write(fmt::format("warning: {}\n", one_line(line)));
  for (const std::string& line : outcome.notes) session.error.write(fmt::format("note: {}\n", line));
  session.error.flush();
  session.out.write(invocation.text("format") == "json"
                        ? backtest::render_json(outcome) + "\n"
                        : backtest_text(outcome, static_cast<std::size_t>(invocation.integer("top"))));
  if (!invocation.has("html")) return exit_fine;
  const std::string page = backtest::render_page(outcome, invocation.positionals.front(), history_paths(invocation));
  VARPULIS_CHECK(os::write_file(invocation.text("html"), page));
  return exit_fine;
}

Result<int> run_backtest(const Invocation& invocation, Session& session) {
  std::vector<std::string> read = history_paths(invocation);
  read.insert(read.end(), {invocation.positionals.front(), invocation.text("incidents")});
  if (std::ranges::count(read, "-") > 1)
    return usage_error(session,
                       "more than one of the program, events and incidents would be read from standard input. Hint: "
                       "pass at least two of "
                       "them as files");
  if (const Result<void> is_free = check_not_read(invocation, {"html"}); !is_free)
    return usage_error(session, is_free.error().message());
  if (invocation.has("html")) VARPULIS_CHECK(os::check_writable(invocation.text("html")));
  VARPULIS_TRY(std::string text, read_program(invocation.positionals.front()));
  const ProgramText source{.name = invocation.positionals.front(), .text = std::move(text)};
  const std::shared_ptr<const plan::Plan> written = load(source, sema::Purpose::simulate, session);
  if (!written) return exit_failed;
  const backtest::Program program{
      .name = source.name,
      .text = source.text,
      .catalog = session.catalog,
      .options = {.purpose = sema::Purpose::simulate,
                  .read_file = [&](const std::string& path) { return source.read_import(path); },
                  .outside = outside_of(session)}};
  Result<backtest::Grid> grid = backtest::parse_grid(invocation.all("vary"), backtest::constants_of(program));
  if (!grid) return usage_error(session, grid.error().message());
  backtest::TimeNotation notation = notation_of(invocation, *written);
  std::optional<std::string> split;
  if (invocation.has("split")) {
    split = invocation.text("split");
    VARPULIS_TRY(const backtest::ParsedTimes parsed, backtest::parse_times({&*split, 1}, notation));
    if (parsed.unreadable) return usage_error(session, backtest::unreadable_split(*split));
  }
  VARPULIS_TRY(backtest::Incidents incidents, incidents_of(invocation));
  const Result<backtest::Outcome> outcome = outcome_of({.program = program,
                                                        .written = written,
                                                        .grid = std::move(*grid),
                                                        .incidents = std::move(incidents),
                                                        .rules = invocation.all("rule"),
                                                        .split = std::move(split),
                                                        .notation = std::move(notation)},
                                                       invocation, session);
  return outcome ? report_outcome(*outcome, invocation, session) : outcome.error();
}

std::vector<Option> backtest_options() {
  std::vector<Option> options = {
      {.name = "incidents",
       .kind = ValueKind::file,
       .summary = "CSV file of known incidents, with the columns start and end. Additional columns are fields that an "
                  "alert must match",
       .required = true},
      {.name = "vary",
       .kind = ValueKind::text,
       .value_name = "NAME=VALUES",
       .summary = "Program constant and the values to try: a list such as 1m,5m,10m or an inclusive range with a step "
                  "such as 70..110:5; may be repeated",
       .repeated = true},
      {.name = "rule",
       .letter = 'r',
       .kind = ValueKind::text,
       .value_name = "STREAM",
       .summary = "Stream whose outputs count as alerts; may be repeated. Default: all outputs",
       .repeated = true},
      text_option("split", "TIME",
                  "Start of the test set, such as 2026-03-02, parsed like the event timestamps. Default: midway "
                  "between the first and last event"),
      integer_option("top", "N", "Number of combinations in the text output. JSON and HTML include all")
          .or_default("10")
          .within(1, INT64_MAX),
      format_option("Output format", {"text", "json"}),
      {.name = "html", .kind = ValueKind::file, .summary = "Also write an HTML report with charts"},
      credentials_option(),
      equal_times_option(),
      threads_option(),
  };
  for (Option& each : input_options(events_format)) options.push_back(std::move(each));
  return options;
}

}  // namespace

Command backtest_command() {
  return {
      .name = "backtest",
      .summary = "Tune a rule's thresholds against historical events and known incidents",
      .description =
          "Runs the program on the events in timestamp order, evaluating all combinations of the --vary values in one "
          "pass. An alert during an "
          "incident is a hit; any other alert is a false positive. Precision is the fraction of alerts that are hits, "
          "and recall is the fraction "
          "of incidents with a hit. Time to alert is measured from the start of an incident to its first hit; a window "
          "raises its alert when it "
          "closes.\n\n"
          "The best combination is chosen on the earlier half of the time range (the training set) and scored on the "
          "later half (the test set), "
          "next to the unmodified program (the baseline). Nothing is sent to connectors.",
      .examples = {{"find the best threshold and hold time",
                    "varpulis backtest hot.vpl history.jsonl --incidents incidents.csv --vary 'limit=70..110:5' --vary "
                    "'hold=1m,5m,10m'"},
                   {"score a rule without changing it",
                    "varpulis backtest hot.vpl history.jsonl --incidents incidents.csv"}},
      .positionals = {{.name = "PROGRAM",
                       .summary = "Program file. Declare the values to vary with let, const or var, or in SQL with SET",
                       .required = true},
                      {.name = "EVENTS", .summary = "Event files. Default: standard input", .repeated = true}},
      .options = backtest_options(),
      .failure =
          "the program or one of its variants is invalid, a file cannot be read, or no incident overlaps the time "
          "range of the events",
      .run = &run_backtest};
}

}  // namespace varpulis::app
