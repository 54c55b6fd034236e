#include "whynot/survey.h"

#include <algorithm>

#include "whynot/distance.h"

namespace varpulis::whynot {

std::vector<std::int64_t> events_of(const catalog::MatchRecord& match) {
  std::vector<std::int64_t> events(3 * match.pattern->steps.size());
  for (const catalog::MatchRecord::Event& event : match.events) {
    const std::size_t first = 3 * std::size_t{event.step};
    if (events[first + 2]++ == 0) events[first] = static_cast<std::int64_t>(event.position);
    events[first + 1] = static_cast<std::int64_t>(event.position);
  }
  return events;
}

bool Survey::before(const data::Epoch& epoch) {
  if (!epoch.clock.empty() && setting_.is_over({epoch.clock[0]}, slack_)) return false;
  fitting_.add(epoch);
  return true;
}

void Survey::rows_passed(std::string_view stream, std::size_t op, const data::Rows& in, const data::Rows& out) {
  if (stream != rule_) return;
  std::unordered_set<std::uint64_t> passed;
  for (std::size_t i = 0; i < out.size(); ++i) passed.insert(out.root(i));
  data::Bitmap stopped(in.size(), false);
  for (std::size_t i = 0; i < in.size(); ++i) {
    const auto known = by_root_.find(in.root(i));
    if (known == by_root_.end() || passed.contains(in.root(i))) continue;
    matches_[known->second].stopped_by = op;
    stopped.set(i, true);
  }
  if (stage_ != nullptr && stopped.any()) note_nearest(op, in, stopped);
  if (!out.empty()) add(out);
}

void Survey::note_nearest(std::size_t op, const data::Rows& in, const data::Bitmap& stopped) {
  const catalog::Conjuncts& conjuncts = stage_->operators[op].conjuncts;
  if (conjuncts.empty()) return;
  catalog::EvaluationContext evaluation;
  evaluation.globals = &setting_.globals();
  evaluation.tables = tables_;
  const auto [gap, row] = nearest_row(conjuncts, in, stopped, evaluation);
  const std::pair rank(-static_cast<std::int64_t>(op), gap);
  if (nearest_first_row_ && rank >= nearest_rank_) return;
  nearest_rank_ = rank;
  nearest_first_row_ = matches_[by_root_.at(in.root(row))].first_row;
}

void Survey::add(const data::Rows& out) {
  // What lets rows through behind the pattern passes the columns on, under the same roots.
  const std::vector<StepColumns> steps = step_columns(*out.batch);
  for (std::size_t i = 0; i < out.size() && !steps.empty(); ++i) {
    if (by_root_.contains(out.root(i))) continue;
    const auto integer = [&](const data::Column* column) {
      const data::Value value = column->value(out.row(i));
      if (value.kind() == data::Kind::real) return static_cast<std::int64_t>(value.as_real());
      return value.kind() == data::Kind::integer ? value.as_integer() : 0;
    };
    SurveyedMatch match{.first_row = INT64_MAX, .time = out.time(i), .events = {}};
    bool concerns = false;
    for (const StepColumns& step : steps) {
      for (const data::Column* const column : {step.first, step.last, step.count}) match.events.push_back(integer(column));
      if (match.events.back() == 0) continue;
      concerns = concerns || integer(step.fitting) > 0;
      if (integer(step.number) >= match.first_row) continue;
      match.first_row = integer(step.number);
      match.first = {integer(step.time)};
    }
    first_rows_.insert(match.first_row);
    if (!concerns) continue;
    by_root_.emplace(out.root(i), matches_.size());
    matches_.push_back(std::move(match));
  }
}

void Survey::stage_left(std::string_view stream, const data::Rows& rows) {
  if (stream != rule_) return;
  for (std::size_t i = 0; i < rows.size(); ++i) {
    if (const auto found = by_root_.find(rows.root(i)); found != by_root_.end()) matches_[found->second].came_out = true;
  }
}

std::unordered_set<std::int64_t> first_rows(std::vector<SurveyedMatch> matches, std::size_t matches_max) {
  std::ranges::stable_sort(matches, {}, [](const SurveyedMatch& match) { return std::make_pair(!match.came_out, match.time.ns - match.first.ns); });
  std::unordered_set<std::int64_t> rows;
  for (std::size_t i = 0; i < matches.size() && i < matches_max; ++i) rows.insert(matches[i].first_row);
  return rows;
}

}  // namespace varpulis::whynot
