#include "sema/lower_sql.h"

#include <algorithm>
#include <array>

#include "base/written_time.h"
#include "catalog/sql_names.h"
#include "expr/sql_operation.h"

namespace varpulis::sema {
namespace {

/// Null where a name has no value.
catalog::ExpressionPtr sql_value(catalog::ExpressionPtr value) {
  return expr::sql_operation(*expr::find_sql_operation("value"), {std::move(value)});
}

/// Unlike a name, a member can also lack a value because of an error.
catalog::ExpressionPtr sql_operand(Analysis& analysis, Scope& scope, const vpl::Expression& operand) {
  const catalog::ExpressionPtr value = lower(analysis, scope, operand).expression;
  return std::holds_alternative<vpl::Member>(operand.node) ? expr::sql_result(value) : value;
}

std::optional<expr::TimeSite> sql_time_site(std::string_view name) {
  if (name == "parse strings") return expr::TimeSite{.times = expr::TimesIn::only_texts};
  if (name == "tag strings") return expr::TimeSite{.times = expr::TimesIn::only_texts, .keeps_text = true};
  if (name == "parse times") return expr::TimeSite{.times = expr::TimesIn::texts};
  if (name == "parse time column") return expr::TimeSite{.times = expr::TimesIn::texts_and_numbers};
  return std::nullopt;
}

catalog::ExpressionPtr sql_time(const catalog::ExpressionPtr& value, expr::TimeSite site) {
  site.field = catalog::field_named_by(*value);
  site.keeps_null = true;
  if (site.field == "timestamp" && site.times == expr::TimesIn::texts) site.times = expr::TimesIn::texts_and_numbers;
  catalog::ExpressionPtr time = expr::as_time(sql_value(value), std::move(site));
  // as_time() leaves a constant with an offset to its consumer.
  const data::Value* const constant = time->constant();
  if (constant == nullptr || constant->kind() != data::Kind::text) return time;
  const std::optional<EventTime> parsed = parse_any_time(constant->as_text());
  return parsed ? expr::literal(data::Value::timestamp(*parsed)) : time;
}

const vpl::Expression* without_time_parsing(const vpl::Expression* written) {
  const auto* const call = std::get_if<vpl::CallExpression>(&written->node);
  const std::string* const callee = call == nullptr ? nullptr : bare_name(*call->callee);
  if (callee == nullptr) return written;
  const std::string_view name = catalog::without_sql_prefix(*callee);
  return name == "time" || sql_time_site(name) ? without_time_parsing(&*call->arguments[0].value) : written;
}

/// A column that is compared with an INTERVAL is read as a duration, as in VPL.
void note_duration_columns(Analysis& analysis, const Scope& scope, std::string_view name,
                           const vpl::CallExpression& call, const std::vector<catalog::ExpressionPtr>& operands) {
  constexpr std::array<std::string_view, 7> comparisons{"=", "<>", "<", "<=", ">", ">=", "between"};
  const auto is_interval = [](const catalog::ExpressionPtr& each) {
    return each->constant() != nullptr && each->constant()->kind() == data::Kind::duration;
  };
  if (std::ranges::count(comparisons, name) == 0 || std::ranges::none_of(operands, is_interval)) return;
  for (const vpl::Argument& argument : call.arguments)
    note_duration_field(analysis, scope, vpl::BinaryOperator::equal, *without_time_parsing(&*argument.value));
}

void check_sql_constants(Analysis& analysis, const catalog::FunctionDescriptor& function,
                         const std::vector<catalog::ExpressionPtr>& operands, SourceSpan at) {
  std::vector<const data::Value*> constants;
  for (const catalog::ExpressionPtr& operand : operands) {
    constants.push_back(operand->constant());
    if (constants.back() != nullptr && constants.back()->is_absent()) return;
  }
  if (const auto reason = function.check != nullptr ? function.check(constants) : std::nullopt)
    analysis.error(code::argument_out_of_domain, at, fmt::format("invalid argument: {}", *reason));
}

}  // namespace

Typed lower_sql_call(Analysis& analysis, Scope& scope, const vpl::CallExpression& call, SourceSpan at) {
  const std::string_view prefixed = *bare_name(*call.callee), name = catalog::without_sql_prefix(prefixed);
  const catalog::FunctionDescriptor* function = nullptr;
  for (const std::string_view each : {prefixed, name}) {
    const catalog::AggregateDescriptor* const aggregate = analysis.catalog.aggregate(each);
    if (aggregate != nullptr && scope.aggregates != nullptr)
      return lower_aggregate(analysis, scope, *aggregate, call, at);
    if (function == nullptr) function = analysis.catalog.function(each);
  }
  std::vector<catalog::ExpressionPtr> operands;
  operands.reserve(call.arguments.size());
  for (const vpl::Argument& each : call.arguments) operands.push_back(sql_operand(analysis, scope, *each.value));
  note_duration_columns(analysis, scope, name, call, operands);
  if (name == "result")
    return {(bare_name(*call.arguments[0].value) != nullptr ? &sql_value : &expr::sql_result)(operands[0]), {}};
  if (std::optional<expr::TimeSite> site = sql_time_site(name)) return {sql_time(operands[0], std::move(*site)), {}};
  if (const expr::SqlOperation* const operation = expr::find_sql_operation(name))
    return {expr::sql_operation(*operation, std::move(operands)), {}};
  if (function == nullptr) {
    analysis.error(code::unknown_function, at, fmt::format("unknown function `{}`", name));
    return no_value();
  }
  check_sql_constants(analysis, *function, operands, at);
  const expr::SqlOperation operation = expr::sql_function_call(catalog::without_sql_prefix(function->name));
  return {expr::sql_operation(operation, std::move(operands), function), {}};
}

}  // namespace varpulis::sema
