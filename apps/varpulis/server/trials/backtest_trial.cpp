#include "apps/options/absent_types.h"
#include "apps/varpulis/server/trials/trial_kinds.h"
#include "backtest/backtest.h"
#include "backtest/parameters.h"
#include "backtest/render.h"
#include "codec/json_value.h"
#include "formats/core_formats.h"
#include "server/trials.h"

namespace varpulis::app {
namespace {

/// The route has checked that the member is a list of strings, if it is given.
std::vector<std::string> strings_of_trial(const Trial& trial, std::string_view name) {
  std::vector<std::string> strings;
  const data::Value list = codec::parse_json(trial.body.json(name));
  if (list.kind() != data::Kind::array) return strings;
  for (const data::Value& each : list.as_array()) strings.emplace_back(each.as_text());
  return strings;
}

Result<backtest::Question> backtest_question(const Trial& trial, const backtest::Program& program,
                                             const std::shared_ptr<const plan::Plan>& plan,
                                             const codec::ReaderOptions& events) {
  VARPULIS_TRY(backtest::Grid grid,
               backtest::parse_grid(strings_of_trial(trial, "vary"), backtest::constants_of(program)));
  codec::ReaderOptions table{.path = "incidents", .text = trial.given("incidents")};
  if (!table.text->starts_with('{') && !table.text->starts_with('[')) table.format = &codec::csv_format();
  VARPULIS_TRY(backtest::Incidents incidents, backtest::read_incidents(std::move(table)));
  VARPULIS_TRY(std::optional<std::string> split, trial.body.text_if_given("split"));
  std::vector<codec::TimeWords> words(1);  // the default, for event types without `@time`
  words.insert(words.end(), events.times.begin(), events.times.end());
  return backtest::Question{.program = program,
                            .written = plan,
                            .grid = std::move(grid),
                            .incidents = std::move(incidents),
                            .rules = strings_of_trial(trial, "rules"),
                            .split = std::move(split),
                            .notation = {.words = std::move(words), .unit = events.decode.time_unit}};
}

}  // namespace

Result<TrialAnswer> try_backtest(const Trial& trial) {
  const engine::Compilation compilation = trial.compile_to_run();
  if (!compilation.plan) return mistakes_of(compilation);
  VARPULIS_CHECK(check_triable(*compilation.plan));
  const backtest::Program program{
      .name = std::string(Trial::program_name),
      .text = trial.source,
      .catalog = trial.catalog,
      .options = {.purpose = sema::Purpose::simulate, .read_file = &refuse_file, .outside = trial.outside()}};
  TrialBadRecords bad_records;
  codec::ReaderOptions events = trial.input(*compilation.plan, bad_records);
  events.decode.time_use = "a backtest";
  VARPULIS_TRY(backtest::Question question, backtest_question(trial, program, compilation.plan, events));
  codec::TimeSpan span;
  const codec::OrderingOptions ordering{.note = nullptr, .span = &span};
  VARPULIS_TRY(const std::unique_ptr<codec::EventReader> reader, codec::open_ordered_reader(events, ordering));
  std::vector<std::string> notes;
  const backtest::History history{.reader = *reader,
                                  .span = span,
                                  .goes_on = [] { return true; },  // the server ends the process at its timeout
                                  .note = [&](std::string_view text) { notes.emplace_back(text); },
                                  .types =
                                      [&](const data::Projection& read, const std::vector<std::string>& occurred) {
                                        for (std::string& text : absent_types(read, occurred))
                                          notes.push_back(std::move(text));
                                      }};
  VARPULIS_TRY(backtest::Outcome outcome, backtest::run_backtest(std::move(question), history));
  if (bad_records.count > 0) outcome.warnings.push_back(bad_records.note(bad_records.count));
  outcome.notes.insert(outcome.notes.end(), notes.begin(), notes.end());
  return TrialAnswer{.rest = backtest::render_json(outcome)};
}

}  // namespace varpulis::app
