#pragma once
// A pattern such as `all Sale as sales` or `Sale{1,3}` matches at every event. It detects nothing: like a sliding
// window, it computes a rolling value, so its results are not alerts.
#include <algorithm>
#include <array>

#include "catalog/match_record.h"
#include "plan/plan.h"

namespace varpulis::hosting {

[[nodiscard]] inline bool matches_every_event(const catalog::PatternDescription& pattern) {
  if (pattern.is_row_pattern || pattern.steps.size() != 1 || !pattern.negations.empty()) return false;
  const catalog::PatternStep& step = pattern.steps.front();
  const catalog::StepCondition& condition = step.condition;
  const bool has_condition = condition.local || condition.residual || condition.to_previous || !step.input.empty();
  const bool emits_each = pattern.mode == catalog::EmissionMode::unset || pattern.mode == catalog::EmissionMode::each;
  return step.min <= 1 && !has_condition && emits_each && pattern.after_match == catalog::AfterMatch::none;
}

[[nodiscard]] inline bool passes_every_row(const plan::Stage& stage) {
  static constexpr auto passing = std::to_array<std::string_view>(
      {"->", "emit", "select", "map", "to", "print", "log", "partition_by", plan::added_reorder_name});
  const auto passes = [](const catalog::BoundOperator& op) { return std::ranges::count(passing, op.name) > 0; };
  return std::ranges::all_of(stage.operators, passes) &&
         std::ranges::none_of(stage.inputs, [](const plan::Input& input) { return input.filter != nullptr; });
}

/// Whether a row of this type stems from such a match, and nothing has chosen it from among the others.
[[nodiscard]] inline bool is_rolling_result(const plan::Plan& plan, const catalog::MatchRecord& match,
                                            std::string_view type) {
  if (!matches_every_event(*match.pattern)) return false;
  const auto source = std::ranges::find(plan.stages, match.stream, &plan::Stage::name);
  if (source == plan.stages.end() || !passes_every_row(*source)) return false;
  const auto emits = [type](const catalog::BoundOperator& op) {
    const std::optional<catalog::EmittedEvents> emitted = op.spec->emitted();
    return emitted && emitted->type == type;
  };
  const auto follows_source = [&](const plan::Stage& stage) {
    return std::ranges::binary_search(stage.upstream, source->rank);
  };
  const auto passes = [&](std::uint32_t rank) {
    return !follows_source(plan.stages[rank]) || passes_every_row(plan.stages[rank]);
  };
  return std::ranges::any_of(source, plan.stages.end(), [&](const plan::Stage& stage) {
    return (&stage == &*source || follows_source(stage)) &&
           (stage.name == type || std::ranges::any_of(stage.operators, emits)) && passes(stage.rank) &&
           std::ranges::all_of(stage.upstream, passes);
  });
}

}  // namespace varpulis::hosting
