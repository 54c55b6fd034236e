#include "whynot/query_inspection.h"

#include "base/digits.h"
#include "data/any_case.h"
#include "whynot/entrance.h"

namespace varpulis::whynot {
namespace {

constexpr std::size_t row_matches_max = 20'000;  // of one pattern; further ones are only counted

bool is_made(std::uint64_t root) { return (root & data::Keys::made_root) != 0; }

/// Whether a column is `field`, `t.field` or `"field"`.
bool is_named(std::string_view column, std::string_view field) {
  column.remove_prefix(column.rfind('.') + 1);
  if (column.size() > 2 && (column.front() == '"' || column.front() == '`'))
    column = column.substr(1, column.size() - 2);
  return data::equal_in_any_case(column, field);
}

/// The time that a result covers: its window, if it has the bounds.
std::pair<EventTime, EventTime> period_of(const data::Rows& rows, std::size_t i) {
  const auto bound = [&](std::string_view name) {
    const data::Column* const column = rows.batch->find(name);
    const data::Value value = column == nullptr ? data::Value() : column->value(rows.row(i));
    return value.kind() == data::Kind::timestamp ? value.as_time() : rows.time(i);
  };
  return {std::min(bound("window_start"), rows.time(i)), std::max(EventTime{bound("window_end").ns - 1}, rows.time(i))};
}

}  // namespace

QueryInspection::QueryInspection(const engine::Compilation& program, std::string_view rule, const Setting& setting,
                                 bool explains)
    : setting_(setting),
      explains_(explains),
      text_(program),
      plan_(std::make_shared<plan::Plan>(*arranged(*program.plan, rule, {.records_matches = false}))),
      rule_(*std::ranges::find(plan_->stages, rule, &plan::Stage::name)),
      inspection_(*plan_, rule_, setting, endless_slack, text_) {
  for (const std::uint32_t rank : rule_.upstream) observe(plan_->stages[rank]);
  observe(plan_->stages[rule_.rank]);
}

void QueryInspection::observe(plan::Stage& stage) {
  if (!stages_.emplace(stage.name, &stage).second) return;
  for (std::size_t op = 0; op < stage.operators.size(); ++op) {
    catalog::BoundOperator& each = stage.operators[op];
    const auto* const observable = dynamic_cast<const catalog::ObservableRowPattern*>(each.spec.get());
    if (observable == nullptr) continue;
    RowLineage& lineage = *this;
    patterns_.push_back({.stream = written_name(stage.name),
                         .depth = depth_of(*plan_, stage, op),
                         .attempts = std::make_unique<RowAttempts>(text_, each, lineage, explains_)});
    each.spec->pattern()->records_matches = explains_;  // for the IDs
    each.spec = observable->observed_by(*patterns_.back().attempts);
  }
}

Result<void> QueryInspection::run(const Case& of) { return replay(of, plan_, *this); }

std::uint64_t QueryInspection::position(std::uint64_t root) const {
  if (!is_made(root)) return root;
  const auto found = positions_.find(root);
  return found == positions_.end() ? 0 : found->second;
}

void QueryInspection::add_match(const RowAttempts& of, FoundMatch match, std::uint64_t duration,
                                std::span<const std::uint64_t> outputs) {
  Pattern& pattern = *std::ranges::find(patterns_, &of, [](const Pattern& each) { return each.attempts.get(); });
  pattern.shortest = std::min(pattern.shortest.value_or(duration), duration);
  const bool is_kept = pattern.matches.size() < row_matches_max;
  for (const std::uint64_t root : outputs) {
    inspection_.follow(root);
    positions_[root] = match.positions.back();
    if (is_kept) match_of_root_[root] = {&pattern, pattern.matches.size()};
  }
  if (is_kept) pattern.matches.push_back(std::move(match));
}

/// With ALL ROWS PER MATCH, a match has the ID of its first row. An empty match has none, and keeps its number.
void QueryInspection::match(const catalog::MatchRecord& record) {
  const auto found = match_of_root_.find(record.root);
  if (found == match_of_root_.end()) return;
  std::string& id = found->second.first->matches[found->second.second].id;
  if (id.size() < record.id.size()) id = record.id;
}

/// Follows the results for which the condition holds under the names that the query gives their columns. Returns the
/// columns that they lack.
std::set<std::string> QueryInspection::follow_results(std::string_view stream, const data::Rows& rows) {
  std::set<std::string> lacking;
  if (rows.empty() || rows.keys->root.empty()) return lacking;
  auto batch = std::make_shared<data::Batch>(*rows.batch);
  std::vector<std::string> names = batch->schema->names();
  for (const std::string& field : setting_.fields()) {
    if (batch->find(field) != nullptr) continue;
    const auto& own = batch->schema->names();
    const auto found = std::ranges::find_if(
        own, [&](const std::string& column) { return is_named(text_.column_name(stream, column), field); });
    if (found == own.end()) {
      lacking.insert(field);
      continue;
    }
    names.push_back(field);
    batch->columns.push_back(rows.batch->columns[static_cast<std::size_t>(found - own.begin())]);
  }
  batch->schema = std::make_shared<const data::Schema>(std::move(names));
  data::Rows named = rows;
  named.batch = std::move(batch);
  catalog::EvaluationContext evaluation;
  evaluation.globals = &setting_.globals();
  std::optional<data::Bitmap> holds;
  for (std::size_t i = 0; i < rows.size(); ++i) {
    if (!is_made(rows.root(i))) continue;
    if (!patterns_.empty()) positions_.try_emplace(rows.root(i), position_of(rows, i));
    if (!holds) holds = setting_.fitting(named, evaluation);
    const auto [from, to] = period_of(rows, i);
    if ((*holds)[i] && setting_.overlaps(from, to)) inspection_.follow(rows.root(i));
  }
  return lacking;
}

void QueryInspection::rows_passed(std::string_view stream, std::size_t op, const data::Rows& in,
                                  const data::Rows& out) {
  const auto found = stages_.find(stream);
  if (found == stages_.end()) return;
  const plan::Stage& stage = *found->second;
  const catalog::OperatorSpec& spec = *stage.operators[op].spec;
  inspection_.rows_passed(stream, op, in, out);
  const std::set<std::string> lacking = follow_results(stream, out);
  if (lets_through(spec)) return note_stopped_matches(stage, op, in, out);
  if (spec.pattern()) return;
  Flow& flow = flows_[{stage.rank, op}];
  for (std::size_t i = 0; i < in.size(); ++i) {
    if (fits(in.root(i))) flow.held.insert(in.root(i));
  }
  for (std::size_t i = 0; i < out.size(); ++i) flow.held.erase(out.root(i));
  if (!spec.passes_event()) flow.consumed += std::exchange(flow.held, {}).size();
  flow.produced += out.size();
  if (!out.empty()) flow.lacking = lacking;
}

void QueryInspection::note_stopped_matches(const plan::Stage& stage, std::size_t op, const data::Rows& in,
                                           const data::Rows& out) {
  if (match_of_root_.empty() || in.size() == out.size() || !explains_) return;
  std::unordered_set<std::uint64_t> passed;
  for (std::size_t i = 0; i < out.size(); ++i) passed.insert(out.root(i));
  for (std::size_t i = 0; i < in.size(); ++i) {
    const auto found = match_of_root_.find(in.root(i));
    if (found == match_of_root_.end() || passed.contains(in.root(i))) continue;
    FoundMatch& match = found->second.first->matches[found->second.second];
    if (!match.came_out) match.stop = inspection_.stop_of_row(stage, op, in, i);
  }
}

void QueryInspection::stage_left(std::string_view stream, const data::Rows& rows) {
  inspection_.stage_left(stream, rows);
  for (std::size_t i = 0; stream == rule_.name && i < rows.size(); ++i) {
    const std::uint64_t root = rows.root(i);
    if (!fits(root) || unmatched_.contains(root)) continue;
    ++emitted_count_;
    const auto found = match_of_root_.find(root);
    FoundMatch* const match =
        found == match_of_root_.end() ? nullptr : &found->second.first->matches[found->second.second];
    if (match != nullptr) {
      match->came_out = true;
      match->stop.reset();
    }
    if (emitted_) continue;
    emitted_ = {.time = rows.time(i), .positions = {}};
    if (match != nullptr) emitted_->positions = match->positions;
    else if (!is_made(root)) emitted_->positions = {root};
  }
}

const QueryInspection::Pattern* QueryInspection::described() const {
  const Pattern* last = patterns_.empty() ? nullptr : &patterns_.front();
  for (const Pattern& each : patterns_) {
    if (each.attempts->is_reached()) last = &each;
  }
  return last;
}

/// Adds the rows that an operator held and never passed on, and the operators at which the analysis ends.
void QueryInspection::add_flows(Answer& answer) const {
  for (const auto& [place, flow] : flows_) {
    const plan::Stage& stage = plan_->stages[place.first];
    const catalog::BoundOperator& by = stage.operators[place.second];
    const std::string stream = written_name(stage.name), label = text_.label(by);
    if (!flow.held.empty()) {
      answer.stops.push_back({.stream = stream,
                              .by = label,
                              .events = flow.held.size(),
                              .at = by.at,
                              .depth = depth_of(*plan_, stage, place.second)});
    }
    if (flow.consumed == 0 || emitted_) continue;
    if (by.name != "window" && by.name != "aggregate") {
      answer.notes.push_back(fmt::format("whynot does not analyze which rows `{}` of {} combines; it produced {}",
                                         label, stream, counted(flow.produced, "row")));
    }
    if (!flow.lacking.empty()) {
      answer.notes.push_back(
          fmt::format("the results of `{}` have no column `{}`, so the filter cannot select them. Hint: filter by a "
                      "column that they have, such as a key of GROUP BY",
                      label, *flow.lacking.begin()));
    }
  }
}

void QueryInspection::conclude(Answer& answer) {
  inspection_.conclude(answer);
  answer.came_out = emitted_count_;
  add_flows(answer);
  const Pattern* const pattern = described();
  if (pattern == nullptr) return;
  pattern->attempts->conclude(answer);
  answer.matches = pattern->matches;
  if (patterns_.size() > 1) {
    answer.notes.push_back(fmt::format(
        "{} depends on {} patterns; this report describes the last one that the selected rows reached, in {}",
        rule_.name, patterns_.size(), pattern->stream));
  }
}

}  // namespace varpulis::whynot
