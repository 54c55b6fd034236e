#include "whynot/investigate.h"

#include <algorithm>

#include "base/edit_distance.h"
#include "catalog/correlation.h"
#include "whynot/changes.h"
#include "whynot/condition.h"
#include "whynot/inspection.h"
#include "whynot/investigate_query.h"
#include "whynot/ranking.h"
#include "whynot/survey.h"
#include "whynot/vocabulary.h"
#include "whynot/wording.h"

namespace varpulis::whynot {
namespace {

constexpr std::int64_t span_default = 10 * ns_per_minute;
// How many times the rule's own bound a change of it may reach beyond the window.
constexpr std::int64_t slack_in_bounds = 10;
constexpr std::size_t matches_told_max = 10;

Result<const plan::Stage*> find_rule(const plan::Plan& plan, const std::string& name) {
  const auto found = std::ranges::find(plan.stages, name, &plan::Stage::name);
  if (found != plan.stages.end()) return &*found;
  std::vector<std::string> names;
  for (const plan::Stage& stage : plan.stages) {
    if (stage.name.find('#') == std::string::npos) names.push_back(stage.name);
  }
  if (names.empty())
    return Error(
        ErrorCode::not_found,
        fmt::format(
            "unknown stream `{}`: the program declares no streams. Hint: pass the program that contains the rule",
            name));
  return Error(ErrorCode::not_found,
               fmt::format("unknown stream `{}`. Hint: use one of {}", name, fmt::join(names, ", ")));
}

std::string_view name(catalog::PatternObserver::End end) {
  using enum catalog::PatternObserver::End;
  switch (end) {
    case completed: return "matched";
    case expired: return "ran out of time";
    case cancelled: return "were ended by an event of a NOT";
    case broken: return "were ended by an event that they did not take";
    case replaced: return "gave way to a later first event";
    case superseded: return "were dropped when another one matched";
    case evicted: return "were given up to make room";
    case finished: return "were open when the input ended";
    case no_limit: return "had no valid time limit";
  }
  return {};
}

/// Keeps the first of the ranked runs that did not match, and counts the others.
void choose_runs(Answer& answer, std::size_t runs_max) {
  const auto open = std::ranges::stable_partition(answer.runs, [](const Run& run) { return !run.matched; });
  for (auto each = open.begin(); each != open.end(); ++each) ++answer.others[std::string(name(catalog::PatternObserver::End::completed))];
  answer.runs.erase(open.begin(), open.end());
  for (const auto& [end, count] : answer.forgotten) answer.others[std::string(name(end))] += count;
  for (std::size_t i = runs_max; i < answer.runs.size(); ++i) ++answer.others[std::string(name(answer.runs[i].end))];
  if (answer.runs.size() > runs_max) answer.runs.resize(runs_max);
}

/// Some are enough; those that came out are told of before others.
void choose_matches(Answer& answer) {
  if (answer.matches.size() <= matches_told_max) return;
  std::ranges::stable_partition(answer.matches, &FoundMatch::came_out);
  answer.matches.resize(matches_told_max);
}

/// Other matches may keep one from coming out, and only some were looked at: what became of those is what the survey saw. `rule`: the stage of both.
void correct_outcomes(const std::vector<SurveyedMatch>& surveyed, const plan::Stage& rule, std::vector<FoundMatch>& matches) {
  std::map<std::vector<std::int64_t>, const SurveyedMatch*> by_events;
  for (const SurveyedMatch& each : surveyed) by_events.emplace(each.events, &each);
  for (FoundMatch& match : matches) {
    const auto known = by_events.find(match.events);
    if (known == by_events.end()) continue;
    match.came_out = known->second->came_out;
    const catalog::BoundOperator* const by = match.came_out || !known->second->stopped_by ? nullptr : &rule.operators[*known->second->stopped_by];
    if (by == nullptr || !lets_through(*by->spec)) match.stop.reset();
    else if (!match.stop || match.stop->by != by->spec->describe())
      match.stop = Stop{.stream = rule.name,
                        .by = by->spec->describe(),
                        .events = 1,
                        .at = by->at,
                        .depth = by - rule.operators.data()};
  }
}

/// Looks on while the program with these edits runs over the input, and writes down what was seen. Gives all matches that concern the question, where
/// there may be too many to look at.
Result<std::vector<SurveyedMatch>> inspect(const Case& of, const engine::Compilation& program, const std::vector<Edit>& edits, const std::string& rule,
                                           const Setting& setting, std::int64_t slack, Answer& answer) {
  const engine::Compilation own = compile(of, &program, edits);
  if (!own.plan) return inspect(of, program, {}, rule, setting, slack, answer);  // not a program any more
  VARPULIS_TRY(const plan::Stage* const stage, find_rule(*own.plan, rule));
  const catalog::PatternPtr pattern = pattern_of(*stage);
  const QueryText text(own);
  if (!pattern || !has_independent_runs(*pattern)) {
    const std::shared_ptr<const plan::Plan> plan = arranged(*own.plan, rule, {});
    Inspection inspection(*plan, **find_rule(*plan, rule), setting, slack, text);
    VARPULIS_CHECK(replay(of, plan, inspection));
    inspection.conclude(answer);
    return std::vector<SurveyedMatch>();
  }
  Survey survey(rule, setting, slack);
  const engine::Compilation for_survey = compile(of, &program, edits);
  const std::shared_ptr<const plan::Plan> surveyed =
      arranged(*for_survey.plan, rule, {.entrance = &survey, .records_matches = false, .tells_events = true});
  survey.find_nearest_in(**find_rule(*surveyed, rule));
  VARPULIS_CHECK(replay(of, surveyed, survey));
  // Every match may have dropped runs. Those of `.skip(past_last)` have no events in common, so that they are not much together.
  const bool needs_all = pattern->after_match == catalog::AfterMatch::past_last;
  std::unordered_set<std::int64_t> wanted =
      needs_all ? survey.first_rows_of_all() : first_rows(survey.matches(), matches_told_max);
  if (const std::optional<std::int64_t> nearest = survey.nearest_first_row()) wanted.insert(*nearest);
  RunChoice choice(pattern, setting, std::move(wanted));
  const std::shared_ptr<const plan::Plan> plan = arranged(*own.plan, rule, {.entrance = &choice, .chooses_runs = true});
  Inspection inspection(*plan, **find_rule(*plan, rule), setting, slack, text, &choice);
  VARPULIS_CHECK(replay(of, plan, inspection));
  inspection.conclude(answer);
  correct_outcomes(survey.matches(), **find_rule(*plan, rule), answer.matches);
  answer.matches_seen = survey.matches().size();
  return survey.matches();
}

Result<void> add_unknown_names(const Case& of, const plan::Plan& plan, const plan::Stage& rule,
                               const catalog::BoundExpression* where, Answer& answer) {
  const auto has_come = [&](const std::string& type) { return answer.types_seen.contains(type); };
  if (!answer.fitting.empty() && std::ranges::all_of(types_awaited(plan, rule), has_come)) return {};
  VARPULIS_TRY(const Vocabulary known, vocabulary(of, plan));
  answer.unknown_names = unknown_names(known, plan, rule, answer.fitting.empty() ? where : nullptr);
  return {};
}

/// The WITHIN of the last row pattern that has one, or else the default.
std::int64_t query_span(const plan::Plan& plan, const plan::Stage& rule) {
  std::int64_t span = span_default;
  const auto consider = [&](std::uint32_t rank) {
    const catalog::PatternPtr pattern = pattern_of(plan.stages[rank]);
    if (pattern && pattern->is_row_pattern && pattern->within)
      span = static_cast<std::int64_t>(std::min<std::uint64_t>(*pattern->within, endless_slack));
  };
  std::ranges::for_each(rule.upstream, consider);
  consider(rule.rank);
  return span;
}

}  // namespace

Result<Answer> investigate(const Case& of, const Question& question) {
  const engine::Compilation program = compile(of, nullptr, {});
  if (!program.plan)
    return Error(ErrorCode::invalid_argument, "the program has errors. Hint: run `varpulis check` to list them");
  VARPULIS_TRY(const plan::Stage* const rule, find_rule(*program.plan, question.rule));
  const bool uses_sql = QueryText(program).is_used_by(*rule);
  VARPULIS_TRY(const catalog::ExpressionPtr where, bind_where(of, program, question.where, uses_sql));
  VARPULIS_TRY(const std::optional<EventTime> first, first_time(of, *program.plan));

  Answer answer{.rule = question.rule, .where = question.where};
  const catalog::PatternPtr pattern = pattern_of(*rule);
  if (uses_sql && (!pattern || pattern->is_row_pattern)) {
    if (question.around && first) {
      answer.around = question.around->at(*first);
      answer.span = question.span.value_or(query_span(*program.plan, *rule));
    }
    if (pattern) answer.hash = pattern->rule;
    const Setting setting(where, program.plan->globals, answer.around, answer.span.value_or(0));
    VARPULIS_CHECK(investigate_query(of, program, setting, question.tries_changes, answer));
    VARPULIS_CHECK(add_unknown_names(of, *program.plan, *rule, where.get(), answer));
    choose_matches(answer);
    choose_runs(answer, question.runs_max);
    return answer;
  }
  for (const catalog::BoundOperator& each : rule->operators) {
    if (!catalog::makes_matches(each)) continue;
    // Plans write it as "match(...)".
    const std::string text = each.spec->describe();
    answer.pattern = text.substr(text.find('(') + 1, text.size() - text.find('(') - 2);
  }
  std::int64_t span = question.span.value_or(span_default), slack = span_default;
  if (pattern) {
    answer.is_pattern = true;
    answer.hash = pattern->rule;
    for (const catalog::PatternStep& step : pattern->steps) answer.steps.push_back(step_with_condition(step));
    if (pattern->within && !pattern->computed_limit) {
      const auto within = static_cast<std::int64_t>(std::min<std::uint64_t>(*pattern->within, INT64_MAX / (4 * slack_in_bounds)));
      if (!question.span) span = within;
      slack = slack_in_bounds * within;
    } else {
      slack = endless_slack;
    }
  }
  if (question.around && first) {
    answer.around = question.around->at(*first);
    answer.span = span;
  }
  const Setting setting(where, program.plan->globals, answer.around, span);

  std::vector<SurveyedMatch> matches;
  if (pattern && pattern->selection != catalog::MatchSelection::next) {
    // Runs are those of skip-till-next; a selection looks at combinations instead. What came out is what came out of the rule as it is.
    answer.notes.emplace_back(
        "the rule uses `.selection`, which evaluates combinations of events; partial matches are shown as if the rule "
        "had "
        "no `.selection`");
    VARPULIS_CHECK(inspect(of, program, selection_edits(program, question.rule), question.rule, setting, slack, answer));
    Answer real;
    VARPULIS_CHECK(inspect(of, program, {}, question.rule, setting, slack, real));
    answer.matches = std::move(real.matches);
    answer.matches_seen = real.matches_seen;
    answer.has_too_many_matches = real.has_too_many_matches;
    for (std::string& note : real.notes) {
      if (std::ranges::find(answer.notes, note) == answer.notes.end()) answer.notes.push_back(std::move(note));
    }
  } else {
    VARPULIS_TRY(matches, inspect(of, program, {}, question.rule, setting, slack, answer));
  }
  VARPULIS_CHECK(add_unknown_names(of, *program.plan, *rule, where.get(), answer));
  if (uses_sql && !answer.has_come_out()) VARPULIS_CHECK(note_unmatched_views(of, program, setting, answer));
  if (answer.has_too_many_matches) {
    answer.notes.push_back(fmt::format(
        "the input after the first {} matches was not examined. Hint: narrow the search with --where or --around",
        answer.matches_seen));
  }
  // Which of the matches that a change gives are new is known only where all are known that the rule gives.
  const bool can_compare = !answer.has_too_many_matches || !answer.has_come_out();
  if (question.tries_changes && !answer.fitting.empty() && can_compare) VARPULIS_CHECK(find_changes(of, program, *rule, setting, slack, matches, answer));
  rank_misses(answer, pattern.get());
  choose_matches(answer);
  choose_runs(answer, question.runs_max);
  return answer;
}

}  // namespace varpulis::whynot
