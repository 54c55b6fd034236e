// Calls of aggregate functions: they become columns `#k` that the rest of the item computes with.
#include "sema/constant_value.h"
#include "sema/place_arguments.h"

namespace varpulis::sema {
namespace {

using catalog::AggregateDescriptor;
using catalog::Parameter;
using catalog::ParameterKind;

class AggregateLowering {
 public:
  AggregateLowering(Analysis& analysis, Scope& scope, const vpl::CallExpression& call, SourceSpan at)
      : analysis_(analysis), scope_(scope), call_(call), at_(at) {}

  std::map<std::size_t, const vpl::Expression*>* deferred =
      nullptr;  // collects per-event arguments; null: they are lowered

  catalog::BoundAggregate bind(const AggregateDescriptor& written) {
    const AggregateDescriptor* aggregate = &written;
    const std::vector<vpl::Argument>* given = &call_.arguments;
    // count(distinct(x)) is count_distinct(x).
    if (written.name == "count" && given->size() == 1 && (*given)[0].value) {
      const auto* inner = std::get_if<vpl::CallExpression>(&(*given)[0].value->node);
      const std::string* inner_name = inner == nullptr ? nullptr : bare_name(*inner->callee);
      const AggregateDescriptor* distinct = analysis_.catalog.aggregate("count_distinct");
      if (inner_name != nullptr && *inner_name == "distinct" && distinct != nullptr) {
        aggregate = distinct;
        given = &inner->arguments;
      }
    }
    const std::size_t errors = analysis_.errors;
    PlacedArguments placed =
        place_arguments(analysis_, aggregate->name, parameter_names(aggregate->parameters), *given, 0);
    placed.arguments.resize(std::max(placed.arguments.size(), aggregate->parameters.size()), nullptr);
    if (placed.arguments.size() > aggregate->parameters.size()) {
      const std::size_t most = aggregate->parameters.size();
      Diagnostic& found = analysis_.error(code::wrong_argument_count, at_,
                                          fmt::format("{}() takes {} argument{}, found {}", aggregate->name, most,
                                                      most == 1 ? "" : "s", given->size()));
      found.help = fmt::format("for example `{}`", aggregate->example);
      placed.ok = false;
    }
    catalog::BoundAggregate bound{.descriptor = aggregate, .arguments = {}, .constants = {}};
    const bool was_inside = std::exchange(scope_.inside_aggregate_call, true);
    for (std::size_t i = 0; i < aggregate->parameters.size() && placed.ok; ++i) {
      bind_argument(bound, aggregate->parameters[i], i, placed.arguments[i]);
    }
    scope_.inside_aggregate_call = was_inside;
    if (aggregate->check != nullptr && analysis_.errors == errors) {
      if (const std::optional<std::string> reason = aggregate->check(bound.constants)) {
        analysis_.error(code::argument_out_of_domain, at_, fmt::format("{}(): {}", aggregate->name, *reason));
      }
    }
    return bound;
  }

 private:
  void bind_argument(catalog::BoundAggregate& bound, const Parameter& parameter, std::size_t index,
                     const vpl::Expression* argument) {
    bound.arguments.push_back(nullptr);
    bound.constants.emplace_back();
    if (argument == nullptr) {
      if (!parameter.required) return;
      const std::string_view which = index == 0 ? code::aggregate_without_field : code::aggregate_argument_missing;
      Diagnostic& found = analysis_.error(
          which, at_,
          index == 0
              ? fmt::format("missing argument: {}() requires a field or expression", bound.descriptor->name)
              : fmt::format("{}() is missing the required argument `{}`", bound.descriptor->name, parameter.name));
      found.help = fmt::format("for example `{}`", bound.descriptor->example);
      return;
    }
    if (deferred != nullptr &&
        (parameter.kind == ParameterKind::expression || parameter.kind == ParameterKind::condition)) {
      deferred->emplace(index, argument);
      return;
    }
    if (parameter.kind == ParameterKind::condition) {
      bound.arguments.back() = lower_condition(analysis_, scope_, *argument);
      return;
    }
    if (parameter.kind == ParameterKind::name) {
      // The descriptor checks the word.
      const std::string* const word = bare_name(*argument) != nullptr ? bare_name(*argument) : text_literal(*argument);
      bound.constants.back() = data::Value::text(word == nullptr ? "..." : *word);
      return;
    }
    if (parameter.kind != ParameterKind::integer && parameter.kind != ParameterKind::number) {
      Typed value = lower(analysis_, scope_, *argument);
      if (bound.descriptor->name == "count" && value.type.kind == StaticKind::boolean && is_test(*argument)) warn_of_count(*argument);
      const bool is_extreme = bound.descriptor->name == "min" || bound.descriptor->name == "max";
      if (is_extreme) value = as_time(analysis_, scope_, *argument, std::move(value), expr::TimesIn::texts);
      bound.arguments.back() = std::move(value.expression);
      return;
    }
    const data::Value constant = constant_value(analysis_, *argument);
    const bool fits = parameter.kind == ParameterKind::integer ? constant.kind() == data::Kind::integer : constant.is_number();
    if (!fits) {
      if (constant.is_missing()) (void)lower(analysis_, scope_, *argument);
      analysis_.error(
          code::not_constant, argument->at,
          fmt::format("invalid argument: `{}` of {}() must be a constant {}", parameter.name, bound.descriptor->name,
                      parameter.kind == ParameterKind::integer ? "integer" : "number"));
      return;
    }
    bound.constants.back() = constant;
  }

  /// A comparison or what joins some: a field that holds a bool may be counted for being there.
  static bool is_test(const vpl::Expression& expression) {
    return std::holds_alternative<vpl::Binary>(expression.node) || std::holds_alternative<vpl::Unary>(expression.node) ||
           std::holds_alternative<vpl::IsNull>(expression.node);
  }

  void warn_of_count(const vpl::Expression& condition) {
    Diagnostic& found = analysis_.warning(code::count_of_condition, call_.callee->at,
                                          "count() also counts events for which this condition is false");
    found.labels.push_back({.at = condition.at, .message = "counted whether true or false"});
    found.help = "use `count_if(condition)` to count only events for which the condition is true";
  }

  Analysis& analysis_;
  Scope& scope_;
  const vpl::CallExpression& call_;
  SourceSpan at_;
};

}  // namespace

Typed lower_aggregate(Analysis& analysis, Scope& scope, const AggregateDescriptor& aggregate,
                      const vpl::CallExpression& call, SourceSpan at) {
  scope.aggregates->push_back(AggregateLowering(analysis, scope, call, at).bind(aggregate));
  return {expr::field(fmt::format("#{}", scope.aggregates->size() - 1)),
          {kind_of_result(scope.aggregates->back().descriptor->result)}};
}

catalog::BoundAggregate bind_constants(Analysis& analysis, Scope& scope, const AggregateDescriptor& aggregate,
                                       const vpl::CallExpression& call,
                                       std::map<std::size_t, const vpl::Expression*>& per_event) {
  AggregateLowering lowering(analysis, scope, call, call.callee->at);
  lowering.deferred = &per_event;
  return lowering.bind(aggregate);
}

}  // namespace varpulis::sema
