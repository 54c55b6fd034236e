#include "ops/patterns/match_screen.h"

#include <algorithm>

#include "catalog/equalities.h"

namespace varpulis::ops {

std::vector<ScreenCondition> plan_screen(const catalog::PatternDescription& pattern,
                                         std::span<const catalog::ExpressionPtr> filters, pattern::Program& program) {
  using pattern::SequenceValue;
  const auto is_costly = [&](const MatchName& name) {
    if (name.source != MatchName::Source::value) return false;
    const SequenceValue& value = program.values[name.number];
    return value.kind == SequenceValue::Kind::collect && value.moment == SequenceValue::Moment::other;
  };
  std::vector<ScreenCondition> screen;
  for (const catalog::ExpressionPtr& filter : filters) {
    if (filter->dependence().is_opaque) break;
    bool is_whole = true;
    for (const catalog::ExpressionPtr& condition : catalog::conjuncts_of(filter)) {
      std::optional<std::vector<MatchName>> names = names_read(pattern, condition->dependence());
      if (names && std::ranges::none_of(*names, is_costly)) screen.push_back({condition, std::move(*names)});
      else is_whole = false;
    }
    if (!is_whole) break;  // it would see missing values in a match that only a later filter rejects
  }
  if (screen.empty()) return screen;
  for (SequenceValue& value : program.values) value.is_late = value.kind == SequenceValue::Kind::collect;
  for (const ScreenCondition& each : screen) {
    for (const MatchName& name : each.names) {
      if (name.source == MatchName::Source::value) program.values[name.number].is_late = false;
    }
  }
  program.screens = std::ranges::any_of(program.values, &SequenceValue::is_late);
  return screen;
}

MatchScreen::MatchScreen(std::span<const ScreenCondition> conditions) : conditions_(conditions) {
  for (const ScreenCondition& each : conditions) evaluations_.emplace_back(*each.condition, texts_of(each.names));
}

void MatchScreen::begin(const catalog::EvaluationContext& context) {
  for (DetachedEvaluation& each : evaluations_) each.begin(context);
}

bool MatchScreen::rejects(const pattern::Match& match, const pattern::MatchElements& elements,
                          const data::KeptRows& rows) {
  const auto value_of = [&](const MatchName& name) {
    if (name.source == MatchName::Source::value) return match.values[name.number];
    if (name.source == MatchName::Source::partition) return elements.partition_of(match);
    const std::uint32_t element = match.of_step[name.number];
    const std::uint32_t row = element == pattern::none ? pattern::none : elements.row_of(element);
    return row == pattern::none ? data::Value() : rows.value(name.field, row);
  };
  for (std::size_t c = 0; c < conditions_.size(); ++c) {
    const std::vector<MatchName>& names = conditions_[c].names;
    for (std::size_t n = 0; n < names.size(); ++n) evaluations_[c].set(n, value_of(names[n]));
    if (evaluations_[c].evaluate().is_false()) return true;
  }
  return false;
}

}  // namespace varpulis::ops
