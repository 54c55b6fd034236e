#include "apps/varpulis/run/near_misses.h"

#include <algorithm>
#include <set>

#include "apps/varpulis/text/listing.h"
#include "base/digits.h"
#include "whynot/investigate.h"
#include "whynot/query_text.h"
#include "whynot/run_text.h"

namespace varpulis::app {
namespace {

constexpr std::uint64_t events_max = 20'000;         // times rules: about a second
constexpr std::uint64_t events_changed_max = 5'000;  // changes take up to ten times as many passes
constexpr std::size_t changes_max = 3, refusals_max = 2;

/// What a run that became no match waited for is of interest, unless it had to wait: for an event that must not come, or because others were
/// in its place.
bool is_near(const whynot::Run& run) {
  using enum catalog::PatternObserver::End;
  return !run.matched && !run.waited_for.empty() && !run.events.empty() && run.end != superseded && run.end != replaced && run.end != evicted;
}

std::string sentence_of(std::string text) {
  if (!text.empty() && text[0] >= 'a' && text[0] <= 'z') text[0] = static_cast<char>(text[0] - 'a' + 'A');
  return text;
}

whynot::Run without_added_fields(whynot::Run run, const report::AddedFields& added) {
  const auto clean = [&](whynot::EventPtr& event) {
    if (!event) return;
    whynot::Event shown = *event;
    shown.fields = added.shown(shown.type, shown.fields);
    event = std::make_shared<const whynot::Event>(std::move(shown));
  };
  for (whynot::StepEvent& each : run.events) clean(each.event);
  for (whynot::Refusal& each : run.refusals) clean(each.event);
  clean(run.ended_by);
  return run;
}

report::NearMiss near_miss(const whynot::Run& run, const std::string& stream, const catalog::PatternPtr& pattern) {
  report::NearMiss miss{.run = {}, .reached = run.reached, .why = {}};
  miss.run.stream = stream;
  miss.run.pattern = pattern;
  for (const whynot::StepEvent& each : run.events) {
    // The event keeps its fields.
    miss.run.events.push_back({.position = each.event->position, .time = each.event->time, .step = each.step, .fields = {each.event, &each.event->fields}});
  }
  miss.run.time = run.deadline ? *run.deadline : miss.run.events.back().time;
  miss.run.deadline = run.deadline;
  miss.why.push_back(sentence_of(whynot::ending_text(run)));
  for (const std::string& each : run.waited_for) miss.why.push_back("Expected " + each);
  for (std::size_t i = 0; i < run.refusals.size() && i < refusals_max; ++i) {
    std::string text = "Rejected " + whynot::event_line(*run.refusals[i].event, {});
    for (const whynot::Reason& reason : run.refusals[i].reasons) text += " · " + whynot::reason_text(reason);
    miss.why.push_back(std::move(text));
  }
  if (run.refused > refusals_max)
    miss.why.push_back(fmt::format("Rejected {} more", grouped(run.refused - refusals_max)));
  return miss;
}

report::WhyNot told(const whynot::Answer& answer, const catalog::PatternPtr& pattern, const report::AddedFields& added) {
  const std::string stream = whynot::written_name(answer.rule);
  report::WhyNot rule{.stream = stream, .runs = {}, .others = {}, .changes = {}, .findings = {}};
  // The later part of a match is no miss.
  const auto has_matched = [&](const whynot::Run& run) {
    return std::ranges::any_of(answer.matches, [&](const whynot::FoundMatch& match) {
      return std::ranges::all_of(run.events, [&](const whynot::StepEvent& each) { return std::ranges::find(match.positions, each.event->position) != match.positions.end(); });
    });
  };
  for (const whynot::Run& run : answer.runs) {
    if (is_near(run) && !has_matched(run))
      rule.runs.push_back(near_miss(without_added_fields(run, added), stream, pattern));
  }
  if (!rule.runs.empty()) {
    for (const auto& [what, count] : answer.others) {
      if (what == "matched") continue;
      rule.others +=
          fmt::format("{}{} {}", rule.others.empty() ? "" : ", ", grouped(count), whynot::outcome_label(what));
    }
  }
  if (answer.has_come_out()) return rule;
  for (const whynot::Change& change : answer.changes) {
    const bool is_clause = change.text.starts_with("with") || change.text.starts_with("if ");
    if (rule.changes.size() < changes_max) rule.changes.push_back(is_clause ? change.text : "with " + change.text);
  }
  if (!answer.runs.empty() || !answer.matches.empty()) return rule;
  rule.findings = answer.unknown_names;
  for (const whynot::Stop& stop : answer.stops)
    rule.findings.push_back(
        fmt::format("{} did not pass `{}` in {}", counted(stop.events, "event"), stop.by, stop.stream));
  if (rule.findings.empty()) rule.findings.push_back(fmt::format("No event started a match of {}", stream));
  return rule;
}

}  // namespace

void add_near_misses(const whynot::Case& of, const plan::Plan& plan, const report::AlertLog& found, report::AlertPageFacts& facts) {
  std::vector<std::pair<std::string, catalog::PatternPtr>> rules;
  for (const plan::Stage& stage : plan.stages) {
    for (const catalog::BoundOperator& each : stage.operators) {
      const catalog::PatternPtr pattern = each.spec->pattern();
      if (pattern && !pattern->trends && !pattern->forecast) rules.emplace_back(stage.name, pattern);
    }
  }
  if (rules.empty() || facts.events == 0) return;
  if (facts.events > events_max / rules.size()) {
    facts.why_not_note =
        "Near-miss analysis was skipped because the input has too many events. Run `varpulis whynot` to analyze a "
        "single rule.";
    return;
  }
  std::set<std::string, std::less<>> matched;
  for (const auto& shown : {found.alerts(), found.held_back()}) {
    for (const report::FindingPtr& each : shown) {
      if (each->match) matched.insert(each->match->stream);
    }
  }
  const report::AddedFields added(plan);
  for (const auto& [stream, pattern] : rules) {
    whynot::Question question{.rule = stream, .where = {}, .around = {}, .span = {}};
    question.tries_changes = !matched.contains(stream) && facts.events <= events_changed_max;
    const Result<whynot::Answer> answer = whynot::investigate(of, question);
    if (!answer) {
      facts.why_not_note = fmt::format("Near-miss analysis failed: {}", answer.error().message());
      return;
    }
    for (const whynot::FoundMatch& match : answer->matches) {
      if (!match.stop) continue;
      std::vector<std::string>& reasons = facts.stop_reasons[match.id];
      for (const whynot::Reason& reason : match.stop->reasons) reasons.push_back(whynot::reason_text(reason));
      if (!match.positions.empty())
        facts.stop_reasons[report::outline_key(stream, match.positions.front(), match.positions.back())] = reasons;
    }
    facts.why_not.push_back(told(*answer, pattern, added));
  }
}

}  // namespace varpulis::app
