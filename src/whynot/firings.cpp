#include "whynot/firings.h"

#include <algorithm>

#include "whynot/survey.h"

namespace varpulis::whynot {

std::vector<std::uint64_t> Firing::positions() const {
  std::vector<std::uint64_t> positions;
  for (const Taken& each : events) positions.push_back(each.position);
  return positions;
}

Firings::Firings(const ChangedRule& rule, const plan::Stage& stage, const Setting& setting, std::int64_t slack, std::unordered_set<std::int64_t> first_rows)
    : rule_(rule), setting_(setting), slack_(slack), first_rows_(std::move(first_rows)), fitting_(setting, rule.name) {
  for (const catalog::BoundOperator& each : stage.operators) {
    may_come_later_ = may_come_later_ || (is_pattern_ && each.spec->passes_event() && each.spec->holds_rows());
    is_pattern_ = is_pattern_ || each.spec->pattern() != nullptr;
  }
}

bool Firings::before(const data::Epoch& epoch) {
  if (!epoch.clock.empty() && setting_.is_over({epoch.clock[0]}, slack_)) return false;
  if (is_pattern_ && came_out_.size() + by_root_.size() >= firings_max) {
    has_too_many_ = true;
    return false;
  }
  came_out_in_epoch_.clear();
  fitting_.add(epoch);
  return true;
}

void Firings::match(const catalog::MatchRecord& record) {
  if (record.stream != rule_.name || record.timed_out) return;
  Firing firing{.id = record.id, .time = record.time, .events = {}};
  bool concerns = false;
  for (const catalog::MatchRecord::Event& event : record.events) {
    firing.events.push_back({.position = event.position, .time = event.time, .step = event.step});
    concerns = concerns || fitting_.contains(event.position);
  }
  if (!concerns || rule_.known.contains(firing.positions())) return;
  if (came_out_in_epoch_.contains(record.root)) came_out_.push_back(std::move(firing));
  else if (may_come_later_) by_root_.insert_or_assign(record.root, std::move(firing));
}

void Firings::rows_passed(std::string_view /*stream*/, std::size_t /*op*/, const data::Rows& in,
                          const data::Rows& /*out*/) {
  if (!is_pattern_) fitting_.add_derived(in);
}

void Firings::stage_left(std::string_view stream, const data::Rows& rows) {
  if (!is_pattern_) fitting_.add_derived(rows);
  if (stream != rule_.name) return;
  for (std::size_t i = 0; i < rows.size(); ++i) {
    const std::uint64_t root = rows.root(i);
    if (is_pattern_) {
      if (const auto found = by_root_.find(root); found != by_root_.end()) {
        came_out_.push_back(std::move(found->second));
        by_root_.erase(found);
      } else {
        came_out_in_epoch_.insert(root);
      }
    } else if (fitting_.contains(root)) {
      came_out_.push_back(
          {.id = {}, .time = rows.time(i), .events = {{.position = position_of(rows, i), .time = rows.time(i)}}});
    }
  }
}

Result<FoundFirings> find_firings(const Case& of, const engine::Compilation& program, const ChangedRule& rule, const Setting& setting,
                                   std::int64_t slack) {
  const engine::Compilation changed = compile(of, &program, rule.edits);
  if (!changed.plan) return FoundFirings();  // not a program any more: nothing to learn from it
  const auto run = [&](const engine::Compilation& compiled, Arrangement arrangement, Spectator& spectator) {
    arrangement.drops_absence = rule.drops_absence;
    return replay(of, arranged(*compiled.plan, rule.name, arrangement), spectator, rule.removed);
  };
  const plan::Stage& stage = *std::ranges::find(changed.plan->stages, rule.name, &plan::Stage::name);
  const catalog::PatternPtr pattern = pattern_of(stage);
  if (!pattern || !has_independent_runs(*pattern)) {
    Firings found(rule, stage, setting, slack);
    VARPULIS_CHECK(run(changed, {}, found));
    return FoundFirings{found.all(), found.has_too_many()};
  }
  Survey survey(rule.name, setting, slack);
  VARPULIS_CHECK(run(changed, {.entrance = &survey, .records_matches = false, .tells_events = true}, survey));
  std::vector<SurveyedMatch> matches = survey.matches();
  std::erase_if(matches, [&](const SurveyedMatch& match) { return !match.came_out || rule.known_events.contains(match.events); });
  if (matches.empty()) return FoundFirings();
  Firings found(rule, stage, setting, slack, first_rows(std::move(matches), Firings::examples_max));
  VARPULIS_CHECK(run(compile(of, &program, rule.edits), {.entrance = &found, .chooses_runs = true}, found));
  return FoundFirings{found.all(), found.has_too_many()};
}

}  // namespace varpulis::whynot
