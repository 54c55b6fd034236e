#include "ops/patterns/correlation.h"

#include <algorithm>

#include <fmt/format.h>

namespace varpulis::ops {
namespace {

/// Repetitions and policies let an event end or suppress partial matches whose conditions it does not satisfy.
bool has_independent_runs(const catalog::PatternDescription& pattern) {
  const auto takes_one_event = [](const catalog::PatternStep& step) {
    return step.min == 1 && step.max == 1 && step.input.empty() && !step.condition.to_previous;
  };
  return pattern.alternatives.size() == 1 &&
         pattern.alternatives.front().kind == catalog::PatternPart::Kind::sequence &&
         pattern.policy == catalog::RunPolicy::unset && pattern.selection == catalog::MatchSelection::next &&
         pattern.after_match == catalog::AfterMatch::none && std::ranges::all_of(pattern.steps, takes_one_event);
}

/// Adds the field that `condition` compares with the key. False if there is none, or the type has another key field.
bool correlate(Correlation& correlation, const std::string& type, const catalog::StepCondition& condition) {
  for (const catalog::StepCondition::Equality& equality : condition.equalities) {
    std::string field = catalog::field_named_by(*equality.candidate);
    if (equality.slot != correlation.slot || field.empty()) continue;
    const auto known = std::ranges::find(correlation.fields, type, &catalog::SourceField::type);
    if (known != correlation.fields.end()) return known->field == field;
    correlation.fields.push_back({.type = type, .field = std::move(field)});
    return true;
  }
  return false;
}

}  // namespace

std::optional<Correlation> correlation_of(const catalog::PatternDescription& pattern) {
  if (pattern.partition || !has_independent_runs(pattern)) return std::nullopt;
  for (std::uint32_t slot = 0; slot < pattern.slots.size(); ++slot) {
    if (pattern.slots[slot].step != 0) continue;
    Correlation correlation{.slot = slot, .fields = {}};
    correlation.fields.push_back({.type = pattern.steps.front().type, .field = pattern.slots[slot].field});
    const auto is_correlated = [&](const auto& item) { return correlate(correlation, item.type, item.condition); };
    if (std::ranges::all_of(std::span(pattern.steps).subspan(1), is_correlated) &&
        std::ranges::all_of(pattern.negations, is_correlated))
      return correlation;
  }
  return std::nullopt;
}

std::optional<catalog::CarriedField> carried_correlation(const catalog::PatternDescription& pattern,
                                                         std::string_view field) {
  std::optional<Correlation> correlation = correlation_of(pattern);
  const auto may_name = [&](const catalog::PatternStep& step) {
    return !step.alias.empty() && field.starts_with(step.alias + "_");
  };
  if (!correlation || std::ranges::count_if(pattern.steps, may_name) != 1 ||
      field != fmt::format("{}_{}", pattern.steps.front().alias, correlation->fields.front().field))
    return std::nullopt;
  return catalog::CarriedField{.name = {}, .instead = {}, .by_source = std::move(correlation->fields)};
}

}  // namespace varpulis::ops
