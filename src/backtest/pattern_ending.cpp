#include "backtest/pattern_ending.h"

namespace varpulis::backtest {
namespace {

/// `key`, or `a.key` of a step `a`.
bool is_partition_key(const vpl::Expression& value, const catalog::PatternDescription& pattern) {
  if (const auto* name = std::get_if<vpl::NameExpression>(&value.node)) return name->name == pattern.partition_field;
  const auto* member = std::get_if<vpl::Member>(&value.node);
  const auto* alias = member == nullptr ? nullptr : std::get_if<vpl::NameExpression>(&member->object->node);
  return alias != nullptr && member->name.text == pattern.partition_field &&
         std::ranges::find(pattern.steps, alias->name, &catalog::PatternStep::alias) != pattern.steps.end();
}

bool is_plain_sequence(const catalog::PatternDescription& pattern) {
  const auto is_plain = [](const catalog::PatternStep& step) {
    return !step.within && step.input.empty() && is_local(step.condition);
  };
  return pattern.alternatives.size() == 1 &&
         pattern.alternatives.front().kind == catalog::PatternPart::Kind::sequence &&
         std::ranges::all_of(pattern.steps, is_plain) && pattern.within && !pattern.computed_limit &&
         (!pattern.partition || !pattern.partition_field.empty()) && pattern.mode == catalog::EmissionMode::unset &&
         pattern.policy != catalog::RunPolicy::strict && pattern.selection == catalog::MatchSelection::next &&
         !pattern.on_timeout && !pattern.trends && !pattern.forecast;
}

}  // namespace

bool is_local(const catalog::StepCondition& condition) {
  return condition.equalities.empty() && !condition.residual && stands_alone(condition);
}

PatternEnding::PatternEnding(const Setting& setting, const plan::Stage& stage)
    : setting_(setting),
      stage_(stage),
      pattern_(stage.operators.front().spec->pattern()),
      tallies_(setting.grid, setting.dependence.of_operators(stage).front()) {}

bool PatternEnding::find_keys() {
  const vpl::Call& emit = *setting_.dependence.call_of(stage_, 1);
  for (const std::string& column : setting_.scorer.key_columns()) {
    const vpl::Expression* const value = emitted_as(emit, column);
    if (value == nullptr ? emit.arguments.empty() : !is_partition_key(*value, *pattern_)) return false;
    shows_key_.push_back(value != nullptr);
  }
  return setting_.dependence.of_name(pattern_->partition_field) == 0;
}

Result<bool> PatternEnding::compile() {
  if (!stage_.upstream.empty() || stage_.settings.event_time || !is_plain_sequence(*pattern_) || !find_keys())
    return false;
  const Grid& grid = setting_.grid;
  const Mask holds = setting_.dependence.of_time_limit_alone(stage_);
  const Mask conditions = tallies_.mask & ~holds;
  const auto pattern_of = [&](const plan::Plan& plan) {
    return plan.stages[stage_.rank].operators.front().spec->pattern();
  };
  for (std::size_t number = 0; number < grid.variants(conditions); ++number) {
    const std::size_t base = grid.combination_of(number, conditions);
    VARPULIS_TRY(const auto plan, setting_.variants.plan(base));
    Variant variant{.plan = plan.get(), .pattern = pattern_of(*plan), .holds = {}};
    for (std::size_t hold = 0; hold < grid.variants(holds); ++hold) {
      const std::size_t offset = grid.combination_of(hold, holds);
      VARPULIS_TRY(const auto timed, setting_.variants.plan(holds == 0 ? base : offset));
      variant.holds.push_back(
          {.ns = pattern_of(*timed)->within.value_or(0), .tally = &tallies_.of(grid, base + offset)});
    }
    std::ranges::stable_sort(variant.holds, {}, &Hold::ns);
    variants_.push_back(std::move(variant));
  }
  return true;
}

data::Bitmap PatternEnding::fitting(const Variant& variant, const catalog::StepCondition& condition,
                                    const data::Bitmap& candidates, const data::Rows& rows,
                                    const data::Epoch& epoch) const {
  data::Bitmap fits =
      Condition{.plan = variant.plan, .rank = stage_.rank, .expression = condition.local}.holds(rows, epoch);
  fits &= candidates;
  return fits;
}

data::Buffer<std::uint32_t> PatternEnding::keys_of(const data::Rows& rows, const data::Epoch& epoch) {
  catalog::EvaluationContext context = evaluation_of(*variants_.front().plan, stage_.rank, epoch);
  const data::ColumnPtr column = pattern_->partition ? pattern_->partition->evaluate(rows, context)
                                                     : data::repeat(data::Value::boolean(true), rows.size());
  data::Buffer<std::uint32_t> ids = keys_.find_or_add({&column, 1}, rows.size());
  for (auto id = static_cast<std::uint32_t>(timelines_.size()); id < keys_.id_end(); ++id) {
    const data::Value& key = keys_.key(id).front();
    if (key.is_missing()) missing_key_ = id;
    std::vector<data::Value> shown;
    shown.reserve(shows_key_.size());
    for (const bool shows : shows_key_) shown.push_back(shows ? key : data::Value());
    timelines_.push_back(setting_.scorer.timeline(shown));
  }
  return ids;
}

}  // namespace varpulis::backtest
