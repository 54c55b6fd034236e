#include "sema/bind_correlation.h"

#include "catalog/correlation.h"
#include "catalog/notice.h"

namespace varpulis::sema {
namespace {

catalog::PatternPtr correlation_pattern(Analysis& analysis, const BoundStream& stream) {
  auto pattern = std::make_shared<catalog::PatternDescription>();
  catalog::PatternPart& part = pattern->alternatives.emplace_back();
  for (const BoundInput& input : stream.inputs) {
    part.steps.push_back(static_cast<std::uint32_t>(pattern->steps.size()));
    pattern->steps.push_back({.type = input.type, .max = catalog::PatternStep::unlimited});
  }
  pattern->policy = catalog::RunPolicy::next_single;  // tools must not assume independent partial matches
  pattern->values.push_back(
      {.kind = catalog::SequenceValue::Kind::collect, .name = std::string(catalog::original_events_column)});
  if (analysis.options.notes == nullptr) pattern->rule = analysis.rule_hashes.of(stream.name);
  pattern->records_matches = analysis.options.records_matches;
  return pattern;
}

catalog::ExpressionPtr condition_on_metric(const catalog::OperatorSpec& spec) {
  catalog::FieldUse use;
  spec.collect_fields(use);
  const auto is_metric = [](const std::string& field) {
    return field == catalog::metric_field || catalog::Notice::is_notice(field);
  };
  return !use.everything && std::ranges::all_of(use.fields, is_metric) ? spec.condition() : nullptr;
}

}  // namespace

void bind_correlations(Analysis& analysis, BoundStream& stream) {
  std::vector<catalog::BoundOperator>& operators = stream.operators;
  for (std::size_t op = 0; op < operators.size(); ++op) {
    const auto* const spec = dynamic_cast<const catalog::CorrelationSpec*>(operators[op].spec.get());
    if (spec == nullptr) continue;
    operators[op].spec = spec->in_setting(
        {.pattern = correlation_pattern(analysis, stream),
         .condition = op + 1 < operators.size() ? condition_on_metric(*operators[op + 1].spec) : nullptr,
         .is_explained = analysis.options.explains});
  }
}

}  // namespace varpulis::sema
