#include "backtest/backtest.h"

#include <numeric>

#include "backtest/filter_ending.h"
#include "backtest/separate_runs.h"
#include "backtest/sweep.h"
#include "base/digits.h"
#include "engine/epoch_size.h"
#include "report/number_text.h"
#include "vpl/literals.h"

namespace varpulis::backtest {
namespace {

/// Large, because each variant costs something for each epoch.
constexpr std::size_t epoch_events = 32'768;
/// From so many separate runs on, the user is told.
constexpr std::size_t runs_told_min = 20;
/// How far the clock runs on after the input, in ns, to find when the windows that were still open would close.
constexpr std::int64_t continuation_max = 800 * ns_per_day;

/// Whether the alerts of a stage may have the field, as far as its text tells.
bool may_give(const plan::Stage& stage, const Dependence& dependence, std::string_view field) {
  const vpl::StreamDeclaration* const stream = dependence.declaration(stage);
  if (stream == nullptr || stage.outputs_final) return true;
  return std::ranges::any_of(calls_of(*stream), [&](const vpl::Call* call) {
    if (call->name.text != "emit" && call->name.text != "on_timeout") return call->name.text == "fork";
    return call->arguments.empty() || emitted_as(*call, field) != nullptr;
  });
}

/// Columns that no alert can have are remarks, not keys.
void remove_remarks(Question& question, const Dependence& dependence, const std::vector<Alerts>& alerts,
                    Outcome& outcome) {
  for (std::size_t column = question.incidents.columns.size(); column-- > 0;) {
    const std::string name = question.incidents.columns[column];
    const auto gives = [&](const plan::Stage& stage) {
      return alerts[stage.rank] == Alerts::outputs && may_give(stage, dependence, name);
    };
    if (std::ranges::any_of(question.written->stages, gives)) continue;
    question.incidents.remove_column(column);
    outcome.warnings.push_back(
        fmt::format("incident column `{}` is ignored because no alert has a field with that name. Hint: if the column "
                    "is a key, add the field to `.emit`",
                    name));
  }
}

/// Parses the times of the incidents, and returns the split.
Result<EventTime> parse_question_times(Question& question, TimeNotation notation, Outcome& outcome) {
  VARPULIS_TRY(const DateOrder order, parse_incident_times(question.incidents, notation, outcome.warnings));
  if (!question.split) return EventTime{std::midpoint(notation.span.last.ns, notation.span.first.ns)};
  if (notation.orders.front() == DateOrder::unknown) notation.orders = {order};
  VARPULIS_TRY(const ParsedTimes parsed, parse_times({&*question.split, 1}, notation));
  if (parsed.unreadable) return Error(ErrorCode::invalid_argument, unreadable_split(*question.split));
  for (const std::string& text : parsed.warnings) outcome.warnings.push_back("--split: " + text);
  return parsed.periods.front().first;
}

Result<void> divide_time(Question& question, const TimeNotation& notation, Outcome& outcome) {
  const codec::TimeSpan& span = notation.span;
  const std::string times = fmt::format("from {} to {}", format_time(span.first), format_time(span.last));
  if (span.first == span.last) {
    return Error(ErrorCode::invalid_data,
                 fmt::format("cannot split the events into training and test sets: all have the timestamp {}. Hint: "
                             "specify the timestamp field with --time-field",
                             format_time(span.first)));
  }
  VARPULIS_TRY(const EventTime split, parse_question_times(question, notation, outcome));
  if (split <= span.first || split > span.last) {
    return Error(
        ErrorCode::invalid_argument,
        fmt::format("--split must be within the time range of the events ({}), got {}", times, format_time(split)));
  }
  outcome.halves = {Half{.from = span.first, .to = split}, Half{.from = split, .to = span.last}};
  std::size_t outside = 0, across = 0;
  for (std::uint32_t i = 0; i < question.incidents.all.size(); ++i) {
    const Incident& incident = question.incidents.all[i];
    if (incident.end < span.first || incident.start > span.last) ++outside;
    else outcome.halves[incident.start < split ? earlier : later].incidents.push_back(i);
    if (incident.start < split && incident.end >= split) ++across;
  }
  if (outside == question.incidents.all.size()) {
    return Error(ErrorCode::invalid_data, fmt::format("no incident overlaps the time range of the events ({}); the "
                                                      "first incident starts at {}. Hint: check the dates and "
                                                      "time zones in the --incidents file",
                                                      times, format_time(question.incidents.all.front().start)));
  }
  if (outside > 0) {
    outcome.notes.push_back(
        fmt::format("ignored {} outside the time range of the events", report::counted(outside, "incident")));
  }
  if (across > 0) {
    outcome.notes.push_back(fmt::format(
        "{} spanning the split: counted in the training set, and detected only by an alert before the split",
        report::counted(across, "incident")));
  }
  return {};
}

struct Pass {
  Sweep& sweep;
  ScoredRun& written;
  Scorer& scorer;
  const data::Projection& projection;
};

/// The end of the input closes windows early. Where only such an alert finds an incident, the programs return to their
/// state before the end and the clock runs on without events, until their own deadlines raise the alert.
Result<void> await_deadlines(const Question& question, const Pass& pass, data::EpochBuilder& builder) {
  if (!has_deadlines(*question.written)) return {};
  std::vector<std::size_t> waiting(question.grid.size());
  std::iota(waiting.begin(), waiting.end(), std::size_t{0});
  const auto is_any_waiting = [&] {
    std::erase_if(waiting, [&](std::size_t combination) { return !pass.sweep.tally(combination).awaits_deadline(); });
    return !waiting.empty() || pass.written.tally().awaits_deadline();
  };
  if (!is_any_waiting()) return {};
  VARPULIS_CHECK(pass.written.rewind());
  VARPULIS_CHECK(pass.sweep.rewind());
  const EventTime end = builder.clock();
  // Later results are not about the input, except that a timer adds ticks to the windows that are open.
  pass.scorer.continue_clock(question.written->timers.empty() ? end : EventTime::max());
  // Doubling keeps the work of timers within twice what the answer needs.
  for (std::int64_t pause = ns_per_minute; pause <= continuation_max && end.ns < raised_at_end.ns - pause; pause *= 2) {
    builder.tick({end.ns + pause});
    const data::Epoch epoch = builder.finish();
    pass.written.feed(epoch);
    pass.sweep.feed(epoch);
    if (!is_any_waiting()) break;
  }
  return {};
}

Result<void> read_events(Question& question, const History& history, const Pass& pass, Outcome& outcome) {
  data::EpochBuilder builder(pass.projection);
  const std::size_t events_max = std::min(epoch_events, engine::epoch_events_max(*question.written));
  for (bool is_first = true;;) {
    if (!history.goes_on())
      return Error(ErrorCode::cancelled,
                   "interrupted before the end of the events. Hint: repeat the command to get the scores");
    VARPULIS_TRY(const bool more, history.reader.read(builder, events_max));
    if (!more && is_first)
      return Error(ErrorCode::invalid_data,
                   "the input contains no events. Hint: check that the event files are not empty and have a supported "
                   "format, such as JSON Lines or CSV");
    if (!more) break;
    if (builder.positions() == 0) continue;
    const data::Epoch epoch = builder.finish();
    if (std::exchange(is_first, false)) {
      std::vector<std::string> types = builder.types_occurred();
      std::erase_if(types, [&](const std::string& type) { return pass.projection.find(type) == nullptr; });
      VARPULIS_CHECK(divide_time(question, question.notation.narrowed(history.reader, types, history.span), outcome));
      pass.scorer.begin(outcome.halves[later].from);
    }
    const auto before = std::ranges::lower_bound(epoch.clock, outcome.halves[later].from.ns) - epoch.clock.begin();
    outcome.halves[earlier].events += static_cast<std::uint64_t>(before);
    outcome.halves[later].events += epoch.positions - static_cast<std::uint64_t>(before);
    pass.written.feed(epoch);
    pass.sweep.feed(epoch);
  }
  pass.written.finish();
  pass.sweep.finish();
  history.types(pass.projection, builder.types_occurred());
  return await_deadlines(question, pass, builder);
}

void add_warnings(const Question& question, const Pass& pass, Mask used, Outcome& outcome) {
  for (const auto& [rank, text] : pass.written.sink().warnings()) {
    outcome.warnings.push_back(fmt::format("{}: {}", question.written->stages[rank].name, text));
  }
  for (std::size_t p = 0; p < outcome.grid.parameters().size(); ++p) {
    if ((used >> p & 1U) != 0) continue;
    outcome.warnings.push_back(fmt::format(
        "varying `{}` has no effect: no scored stream uses this constant. Hint: use it in the rule, or remove "
        "it from --vary",
        outcome.grid.parameters()[p].name));
  }
  const bool has_alerts = std::ranges::any_of(
      outcome.scores, [](const Scores& each) { return each[earlier].alerts + each[later].alerts > 0; });
  const std::vector<std::uint32_t> unmet = pass.scorer.unmet_incidents();
  if (!has_alerts || unmet.empty()) return;
  std::vector<std::string> key;
  for (std::size_t column = 0; column < question.incidents.columns.size(); ++column) {
    const std::optional<std::string>& value = question.incidents.all[unmet.front()].key[column];
    if (value) key.push_back(fmt::format("{} = {}", question.incidents.columns[column], vpl::quoted(*value)));
  }
  outcome.warnings.push_back(
      fmt::format("no alert in any combination matches the key of {}, the first with {}. Hint: check the spelling, and "
                  "that every incident column other than "
                  "start and end is a key",
                  report::counted(unmet.size(), "incident"), fmt::join(key, ", ")));
}

}  // namespace

std::string unreadable_split(std::string_view text) {
  return fmt::format(
      "invalid --split time `{}`. Hint: use the format of the event timestamps, or a time such as 2026-03-02 or "
      "2026-03-02T10:00:00Z",
      text);
}

Result<Outcome> run_backtest(Question question, const History& history) {
  const Grid& grid = question.grid;
  if (grid.size() * question.incidents.all.size() > first_hits_max) {
    return Error(
        ErrorCode::limit_exceeded,
        fmt::format("{} combinations times {} incidents exceeds the limit of {}. Hint: pass fewer values to --vary",
                    grouped(grid.size()), grouped(question.incidents.all.size()), grouped(first_hits_max)));
  }
  Outcome outcome{.grid = grid};
  VARPULIS_TRY(const std::vector<Alerts> alerts, alerts_of(*question.written, question.rules));
  Variants variants(question.program, grid, false);
  Variants conjuncts(question.program, grid, true);
  expose_alternatives(conjuncts.tree());
  VARPULIS_CHECK(variants.plan(0));  // from here on the tree says what the parameters are, not how they were computed
  const Dependence dependence(variants.tree(), grid, question.program.catalog);
  remove_remarks(question, dependence, alerts, outcome);
  Scorer scorer(question.incidents);
  VARPULIS_TRY(const MadeSweep made, make_sweep({.grid = grid,
                                                 .variants = variants,
                                                 .conjuncts = conjuncts,
                                                 .dependence = dependence,
                                                 .alerts = alerts,
                                                 .scorer = scorer}));
  if (!made.obstacle.empty() && grid.variants(made.used) >= runs_told_min) {
    history.note(fmt::format("{}, so the {} variants run separately and share only input decoding", made.obstacle,
                             grouped(grid.variants(made.used))));
  }
  data::Projection projection = question.written->projection;
  variants.add_fields_to(projection);
  ScoredRun written(question.written, alerts, scorer);
  const Pass pass{.sweep = *made.sweep, .written = written, .scorer = scorer, .projection = projection};
  VARPULIS_CHECK(read_events(question, history, pass, outcome));
  for (std::size_t combination = 0; combination < grid.size(); ++combination) {
    outcome.scores.push_back(scores_of(made.sweep->tally(combination), question.incidents, outcome.halves));
  }
  outcome.written = scores_of(written.tally(), question.incidents, outcome.halves);
  outcome.ranking = ranking_of(outcome.scores);
  add_warnings(question, pass, made.used, outcome);
  return outcome;
}

}  // namespace varpulis::backtest
