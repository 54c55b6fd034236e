#include "apps/c_api/entry_conditions.h"

#include "catalog/pattern.h"
#include "live/row_filters.h"

namespace varpulis::c_api {
namespace {

bool add_alternative(const catalog::ExpressionPtr& condition, EntryConditions& to) {
  return condition && live::collect_field_bounds(condition, to.alternatives.emplace_back());
}

bool is_plain_sequence(const catalog::PatternDescription& pattern) {
  const bool has_defaults =
      pattern.selection == catalog::MatchSelection::next && pattern.mode == catalog::EmissionMode::unset &&
      pattern.policy == catalog::RunPolicy::unset && pattern.after_match == catalog::AfterMatch::none;
  const bool only_matches =
      !pattern.on_timeout && !pattern.trends && !pattern.forecast && !pattern.records_matches && pattern.values.empty();
  return has_defaults && only_matches && pattern.negations.empty() &&
         (!pattern.partition || !pattern.partition_field.empty());
}

bool add_entry_operator(const catalog::BoundOperator& entry, EntryConditions& to) {
  const auto pattern = entry.spec->pattern();
  if (pattern == nullptr) return add_alternative(entry.spec->condition(), to);
  return is_plain_sequence(*pattern) && std::ranges::all_of(pattern->steps, [&to](const catalog::PatternStep& step) {
           return step.min == 1 && step.max == 1 && step.input.empty() && !step.condition.residual &&
                  step.condition.equalities.empty() && add_alternative(step.condition.local, to);
         });
}

/// The id of a match is a hash of positions.
bool ignores_positions(const catalog::BoundOperator& bound) {
  catalog::FieldUse use;
  bound.spec->collect_fields(use);
  return live::depends_only_on_row(bound) && !use.fields.contains(catalog::match_id) &&
         !use.fields.contains(catalog::match_positions);
}

}  // namespace

std::optional<EntryConditions> entry_conditions(const plan::Plan& plan, const std::string& type) {
  if (!plan.timers.empty()) return std::nullopt;
  EntryConditions conditions;
  for (const plan::Stage& stage : plan.stages) {
    if (stage.settings.event_time || stage.inputs.size() != 1 || stage.inputs[0].filter) return std::nullopt;
    std::span operators(stage.operators);
    if (stage.inputs[0].type == type) {
      if (operators.empty() || !add_entry_operator(operators.front(), conditions)) return std::nullopt;
      conditions.streams.push_back(stage.name);
      operators = operators.subspan(1);
    }
    if (!std::ranges::all_of(operators, ignores_positions)) return std::nullopt;
  }
  // The engine indexes the conditions of many streams, which is faster than a pass for each.
  constexpr std::size_t alternatives_max = 16;
  if (conditions.alternatives.size() > alternatives_max) return std::nullopt;
  return conditions;
}

}  // namespace varpulis::c_api
