#include "whynot/forbidden_events.h"

#include <algorithm>
#include <utility>

#include "catalog/correlation.h"
#include "catalog/pattern_forms.h"
#include "data/compare.h"
#include "whynot/query_text.h"

namespace varpulis::whynot {
namespace {

using StepSet = std::set<std::uint32_t>;

/// Where a negation applies: from the last event of the steps `before` to the first one of the steps `after`.
struct NegationScope {
  std::uint32_t negation = 0;
  StepSet before = {}, after = {};
  bool starts_with_first = false;  // of the steps `before`
};

void add_part_steps(const catalog::PatternPart& part, StepSet& to) {
  to.insert(part.steps.begin(), part.steps.end());
  for (const catalog::PatternPart& each : part.parts) add_part_steps(each, to);
}

void add_scopes(const catalog::PatternPart& part, std::vector<NegationScope>& to) {
  for (const catalog::PatternPart::Gap& gap : part.gaps) {
    if (gap.negation == catalog::no_negation) continue;
    NegationScope& scope =
        to.emplace_back(NegationScope{.negation = gap.negation, .starts_with_first = catalog::is_absence(part, gap)});
    for (std::size_t i = 0; i < part.steps.size(); ++i)
      (i <= gap.after ? scope.before : scope.after).insert(part.steps[i]);
    for (std::size_t i = 0; i < part.parts.size(); ++i)
      add_part_steps(part.parts[i], i <= gap.after ? scope.before : scope.after);
  }
  for (const std::uint32_t negation : part.absent) {
    to.push_back({.negation = negation, .starts_with_first = !catalog::is_succession(part)});
    add_part_steps(part, to.back().before);
  }
  for (const catalog::PatternPart& each : part.parts) add_scopes(each, to);
}

std::vector<NegationScope> negation_scopes(const catalog::PatternDescription& pattern) {
  std::vector<NegationScope> scopes;
  StepSet all;
  for (const catalog::PatternPart& each : pattern.alternatives) {
    add_scopes(each, scopes);
    add_part_steps(each, all);
  }
  scopes.reserve(scopes.size() + pattern.cancels.size());
  for (const std::uint32_t negation : pattern.cancels)
    scopes.push_back({.negation = negation, .before = all, .starts_with_first = true});
  return scopes;
}

bool is_true_value(const data::Value& value) { return value.kind() == data::Kind::boolean && value.as_boolean(); }

/// The condition of a negation, on the rows of one batch.
class NegationTest {
 public:
  /// All arguments outlive it.
  NegationTest(const catalog::PatternNegation& negation, const data::Rows& rows, catalog::EvaluationContext& context)
      : negation_(&negation), rows_(&rows) {
    const catalog::StepCondition& condition = negation.condition;
    if (condition.local) local_ = condition.local->evaluate(rows, context);
    candidates_.reserve(condition.equalities.size());
    for (const auto& each : condition.equalities) candidates_.push_back(each.candidate->evaluate(rows, context));
    if (condition.residual) residual_ = condition.residual->row_evaluation();
    if (residual_) residual_->begin(rows, context);
  }

  [[nodiscard]] bool forbids(std::size_t i, std::span<const data::Value> captured) const {
    if (rows_->type_of(i) != negation_->type || (local_ && !is_true_value(local_->value(i)))) return false;
    for (std::size_t k = 0; k < candidates_.size(); ++k) {
      const data::Value own = candidates_[k]->value(i);
      const data::Value& other = captured[negation_->condition.equalities[k].slot];
      if (own.is_missing() || other.is_missing() || !data::equal(own, other)) return false;
    }
    return !residual_ || is_true_value(residual_->evaluate(i, captured));
  }

 private:
  const catalog::PatternNegation* negation_;
  const data::Rows* rows_;
  data::ColumnPtr local_;
  std::vector<data::ColumnPtr> candidates_;
  std::unique_ptr<catalog::RowEvaluation> residual_;
};

/// Follows one match through the rows that reach the pattern.
class MatchTrace {
 public:
  /// Both outlive it.
  MatchTrace(const catalog::PatternDescription& pattern, const Firing& match)
      : pattern_(&pattern), match_(&match), captured_(pattern.slots.size()), waits_(catalog::has_absence(pattern)) {
    for (const Firing::Taken& each : match.events) ++to_come_[each.step];
  }

  [[nodiscard]] bool is_over() const { return is_over_; }
  [[nodiscard]] Removal removal() const { return has_derived_row_ ? Removal() : removal_; }

  /// `key` is the partition of the row.
  void see(const data::Rows& rows, std::size_t i, const data::Value& key, std::span<const NegationScope> scopes,
           std::span<const NegationTest> tests) {
    if (next_ == match_->events.size()) is_over_ = is_over_ || !waits_ || rows.time(i) > match_->time;
    if (is_over_ || take(rows, i, key)) return;
    if (next_ == 0 || (!key.is_missing() && !data::same_key(key, key_))) return;
    const auto forbids = [&](const NegationScope& scope) {
      return applies(scope) && tests[scope.negation].forbids(i, captured_);
    };
    if (std::ranges::any_of(scopes, forbids)) add(rows, i);
  }

 private:
  bool take(const data::Rows& rows, std::size_t i, const data::Value& key) {
    if (next_ == match_->events.size()) return false;
    const Firing::Taken& event = match_->events[next_];
    const catalog::PatternStep& step = pattern_->steps[event.step];
    if (event.position != position_of(rows, i) || event.time != rows.time(i)) return false;
    if (rows.type_of(i) != (step.input.empty() ? step.type : step.input)) return false;
    if (next_ == 0) key_ = key;
    ++next_;
    begun_.insert(event.step);
    --to_come_[event.step];
    for (std::size_t slot = 0; slot < captured_.size(); ++slot) {
      if (pattern_->slots[slot].step != event.step) continue;
      const data::Column* const column = rows.batch->find(pattern_->slots[slot].field);
      captured_[slot] = column == nullptr ? data::Value() : column->value(rows.row(i));
    }
    return true;
  }

  [[nodiscard]] bool applies(const NegationScope& scope) const {
    const auto has_begun = [&](std::uint32_t step) { return begun_.contains(step); };
    const auto is_unfinished = [&](const auto& each) { return each.second > 0 && scope.before.contains(each.first); };
    return std::ranges::any_of(scope.before, has_begun) && std::ranges::none_of(scope.after, has_begun) &&
           (scope.starts_with_first || std::ranges::none_of(to_come_, is_unfinished));
  }

  void add(const data::Rows& rows, std::size_t i) {
    has_derived_row_ = has_derived_row_ || (rows.root(i) & data::Keys::made_root) != 0;
    if (!removal_.positions.insert(rows.root(i)).second) return;
    removal_.until = rows.time(i);
    if (removal_.examples.size() == Removal::examples_max) return;
    removal_.examples.push_back(
        std::make_shared<const Event>(Event{.position = rows.root(i),
                                            .time = rows.time(i),
                                            .type = written_name(rows.type_of(i)),
                                            .fields = data::row_as_map(*rows.batch, rows.row(i))}));
  }

  const catalog::PatternDescription* pattern_;
  const Firing* match_;
  std::vector<data::Value> captured_;
  bool waits_;  // for a deadline after its last event
  std::size_t next_ = 0;
  data::Value key_;
  StepSet begun_;
  std::map<std::uint32_t, std::uint64_t> to_come_;  // events, by step
  Removal removal_;
  bool has_derived_row_ = false;
  bool is_over_ = false;
};

class MatchTracer final : public Spectator {
 public:
  /// All outlive it, and `rule` has a pattern.
  MatchTracer(const plan::Stage& rule, const Setting& setting, std::span<const Firing> matches)
      : rule_(rule), pattern_(pattern_of(rule)), scopes_(negation_scopes(*pattern_)) {
    evaluation_.stream = rule.name;
    evaluation_.globals = &setting.globals();
    traces_.reserve(matches.size());
    for (const Firing& each : matches) traces_.emplace_back(*pattern_, each);
  }

  [[nodiscard]] const std::vector<MatchTrace>& traces() const { return traces_; }

  bool before(const data::Epoch& epoch) override {
    evaluation_.epoch = &epoch;
    return !std::ranges::all_of(traces_, &MatchTrace::is_over);
  }
  void use_tables(const catalog::TableAccess* tables) override { evaluation_.tables = tables; }

  void rows_passed(std::string_view stream, std::size_t op, const data::Rows& in, const data::Rows& /*out*/) override {
    if (stream != rule_.name || in.empty() || !catalog::makes_matches(rule_.operators[op])) return;
    std::vector<NegationTest> tests;
    tests.reserve(pattern_->negations.size());
    for (const catalog::PatternNegation& each : pattern_->negations) tests.emplace_back(each, in, evaluation_);
    const data::ColumnPtr keys = pattern_->partition ? pattern_->partition->evaluate(in, evaluation_) : nullptr;
    for (std::size_t i = 0; i < in.size(); ++i) {
      const data::Value key = keys ? keys->value(i) : data::Value();
      for (MatchTrace& each : traces_) each.see(in, i, key, scopes_, tests);
    }
  }

 private:
  const plan::Stage& rule_;
  catalog::PatternPtr pattern_;
  std::vector<NegationScope> scopes_;
  catalog::EvaluationContext evaluation_;
  std::vector<MatchTrace> traces_;
};

}  // namespace

Result<std::vector<Removal>> forbidden_events(const Case& of, const engine::Compilation& program, std::string_view rule,
                                              const Setting& setting, std::span<const Firing> matches) {
  const engine::Compilation own = compile(of, &program, {});
  if (!own.plan) return std::vector<Removal>(matches.size());
  const std::shared_ptr<const plan::Plan> plan = arranged(*own.plan, rule, {.records_matches = false});
  MatchTracer tracer(*std::ranges::find(plan->stages, rule, &plan::Stage::name), setting, matches);
  VARPULIS_CHECK(replay(of, plan, tracer));
  std::vector<Removal> removals;
  removals.reserve(matches.size());
  for (const MatchTrace& each : tracer.traces()) removals.push_back(each.removal());
  return removals;
}

}  // namespace varpulis::whynot
