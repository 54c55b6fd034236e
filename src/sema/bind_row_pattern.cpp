#include "sema/bind_row_pattern.h"

#include "catalog/row_pattern.h"
#include "sema/lower_conjuncts.h"

namespace varpulis::sema {
namespace {

catalog::BoundRowPattern lower_clause(Analysis& analysis, Pipeline& pipeline, const vpl::Call& call) {
  const rowpattern::Clause& clause = *call.row_pattern;
  Locals readings;
  for (const rowpattern::Reading& reading : clause.readings) readings.add(reading.name);
  const Shape no_fields{.closed = true, .fields = {}};
  Scope of_formulas{.shape = &no_fields, .aliases = {}, .locals = &readings};
  pipeline.scope.shape = &pipeline.shape;
  catalog::BoundRowPattern bound{.clause = call.row_pattern};
  for (std::size_t i = 0; i < clause.is_formula.size(); ++i) {
    Scope& scope = clause.is_formula[i] ? of_formulas : pipeline.scope;
    bound.expressions.push_back(lower(analysis, scope, *call.arguments[i].value).expression);
    add_lowered_conjuncts(analysis, scope, *call.arguments[i].value, bound.conjuncts.emplace_back());
  }
  return bound;
}

catalog::PatternPtr describe_row_pattern(Analysis& analysis, const std::string& stream,
                                         const catalog::BoundRowPattern& bound) {
  auto pattern = std::make_shared<catalog::PatternDescription>();
  pattern->is_row_pattern = true;
  pattern->policy = catalog::RunPolicy::next_single;  // tools must not assume independent partial matches
  pattern->within = bound.clause->within;
  const auto* const source = std::get_if<vpl::EventSource>(&analysis.declarations.streams.at(stream)->source.node);
  catalog::PatternPart& part = pattern->alternatives.emplace_back();
  for (const rowpattern::Variable& variable : bound.clause->variables) {
    const bool repeats = (bound.clause->program.repeated & rowpattern::only(pattern->steps.size())) != 0;
    part.steps.push_back(static_cast<std::uint32_t>(pattern->steps.size()));
    pattern->steps.push_back({.type = source != nullptr ? source->step.type.text : stream,
                              .alias = variable.name,
                              .max = repeats ? catalog::PatternStep::unlimited : 1,
                              .condition = {.text = variable.definition}});
  }
  std::vector<catalog::ExpressionPtr> keys(bound.clause->partition_by.size());
  std::ranges::transform(bound.clause->partition_by, keys.begin(),
                         [&](std::uint32_t i) { return bound.expressions[i]; });
  if (!keys.empty()) {
    pattern->partition = keys.size() == 1 ? keys.front() : expr::array(keys);
    pattern->partition_field = catalog::field_named_by(*pattern->partition);
  }
  if (analysis.options.notes == nullptr) pattern->rule = analysis.rule_hashes.of(stream);
  pattern->records_matches = analysis.options.records_matches;
  pattern->recorded_events_max = analysis.options.recorded_events_max;
  return pattern;
}

}  // namespace

std::optional<catalog::BoundOperator> bind_row_pattern(Analysis& analysis, Pipeline& pipeline, const vpl::Call& call) {
  const rowpattern::Clause& clause = *call.row_pattern;
  catalog::BoundRowPattern bound = lower_clause(analysis, pipeline, call);
  if (clause.rows == rowpattern::RowsPerMatch::one) pipeline.shape = {.closed = true, .fields = {}};
  for (const rowpattern::Measure& measure : clause.measures) pipeline.shape.fields[measure.name] = {};
  pipeline.claims.keeps_fields = false;
  if (analysis.diagnostics.has_errors()) return std::nullopt;

  for (const rowpattern::Reading& reading : clause.readings)
    bound.aggregates.push_back(analysis.catalog.aggregate(reading.function));
  bound.description = describe_row_pattern(analysis, pipeline.stream, bound);
  bound.description->at = call.at;
  const catalog::BoundCall bound_call{
      .name = call.name.text, .at = call.at, .stream = pipeline.stream, .row_pattern = &bound};
  const catalog::OperatorDescriptor* const descriptor = analysis.catalog.find_operator(catalog::match_recognize_name);
  VARPULIS_ASSERT(descriptor != nullptr);
  return catalog::BoundOperator{
      .name = call.name.text, .spec = descriptor->bind(bound_call, analysis.diagnostics), .at = call.at};
}

}  // namespace varpulis::sema
