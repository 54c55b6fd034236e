// Kleene aliases as sequences (docs/guide/patterns.md#match-fields): values over all events that a step of the pattern took. Each becomes a
// hidden column of the match, under its canonical text.
#include <algorithm>
#include <array>

#include "catalog/field_path.h"
#include "sema/constant_value.h"
#include "sema/lower_element.h"

namespace varpulis::sema {
namespace {

using Kind = catalog::SequenceValue::Kind;

/// The step that a bare name means, and the name.
struct StepName {
  const std::string* name = nullptr;
  std::uint32_t step = 0;
};

std::optional<StepName> step_name(const Scope& scope, const vpl::Expression& expression) {
  const std::string* name = bare_name(expression);
  if (!scope.is_pattern || name == nullptr || (scope.locals != nullptr && scope.locals->find(*name) != nullptr)) return std::nullopt;
  const auto alias = scope.aliases.find(*name);
  if (alias == scope.aliases.end() || !alias->second.step || alias->second.is_event) return std::nullopt;
  return StepName{.name = name, .step = *alias->second.step};
}

bool is_absent(const Scope& scope, const vpl::Expression& expression) {
  const std::string* name = bare_name(expression);
  const auto alias = name == nullptr ? scope.aliases.end() : scope.aliases.find(*name);
  return alias != scope.aliases.end() && alias->second.is_absent;
}

StaticType type_of(const catalog::SequenceValue& value) {
  if (value.call.descriptor != nullptr) return {kind_of_result(value.call.descriptor->result)};
  switch (value.kind) {
    case Kind::count:
    case Kind::distinct_count: return {StaticKind::integer};
    case Kind::sum:
    case Kind::avg:
    case Kind::min:
    case Kind::max: return {StaticKind::real};
    case Kind::collect: return {StaticKind::array};
    case Kind::first:
    case Kind::last:
    case Kind::element: break;
  }
  return {value.field.empty() ? StaticKind::map : StaticKind::unknown};
}

/// The index of the value among those of the pattern; it is added if it is new.
std::uint32_t index_among(std::vector<catalog::SequenceValue>& known, catalog::SequenceValue value) {
  const auto index = std::ranges::find(known, value.name, &catalog::SequenceValue::name) - known.begin();
  if (index == std::ssize(known)) known.push_back(std::move(value));
  return static_cast<std::uint32_t>(index);
}

/// In the condition of a step: over what the steps have taken so far.
Typed captured(Analysis& analysis, const Scope& scope, SourceSpan at, catalog::SequenceValue value, StaticType type) {
  for (const auto& [name, alias] : scope.aliases) {
    if (alias.step != value.step || !alias.is_later) continue;
    analysis
        .error(code::alias_bound_later, at,
               fmt::format("`{}` refers to a later step, which has not matched an event yet", name))
        .help = "move the condition to the later step, which can refer to earlier steps";
    return {no_value().expression, type};
  }
  Captures& captures = *scope.captures;
  const std::string name = value.name;
  const std::uint32_t slot = captures.slot(value.step, name);
  captures.slots_read.insert(slot);
  if (captures.own_step != value.step) captures.reads_earlier = true;
  index_among(*scope.sequence_values, std::move(value));
  return {expr::captured(name, slot), type};
}

/// The column that holds the value.
Typed column(Analysis& analysis, Scope& scope, SourceSpan at, catalog::SequenceValue value) {
  const StaticType type = type_of(value);
  if (scope.captures != nullptr && scope.sequence_values != nullptr) return captured(analysis, scope, at, std::move(value), type);
  if (scope.sequence_values == nullptr) {
    analysis
        .warning(code::never_has_value, at,
                 fmt::format("`{}` has no value here because it depends on the complete match", value.name))
        .help = "move the condition to a `.where(...)` after the pattern";
    return {no_value().expression, type};
  }
  const std::string name = value.name;
  index_among(*scope.sequence_values, std::move(value));
  return {expr::field(name), type};
}

struct Function {
  std::string_view name;
  Kind kind;
  bool of_events;  // takes `alias` as well as `alias.field`
  bool of_fields;
};
constexpr std::array functions{
    Function{"count", Kind::count, true, true},
    Function{"sum", Kind::sum, false, true},
    Function{"avg", Kind::avg, false, true},
    Function{"min", Kind::min, false, true},
    Function{"max", Kind::max, false, true},
    Function{"distinct_count", Kind::distinct_count, false, true},
    Function{"first", Kind::first, true, true},
    Function{"last", Kind::last, true, true},
    Function{"collect", Kind::collect, true, true},
    Function{"len", Kind::count, true, false},
    Function{"count_distinct", Kind::distinct_count, false, true},
};

/// `a[i]` with a constant i.
std::optional<catalog::SequenceValue> element(Analysis& analysis, Scope& scope, const vpl::Expression& expression) {
  const auto* index = std::get_if<vpl::Index>(&expression.node);
  if (index == nullptr) return std::nullopt;
  const std::optional<StepName> step = step_name(scope, *index->object);
  if (!step) return std::nullopt;
  const data::Value place = constant_value(analysis, *index->index);
  if (place.kind() != data::Kind::integer) return std::nullopt;
  return catalog::SequenceValue{.kind = Kind::element,
                                .step = step->step,
                                .field = {},
                                .index = place.as_integer(),
                                .name = fmt::format("{}[{}]", *step->name, place.as_integer())};
}

/// Whether `alias_field` may mean a field of another step.
bool shares_names(const Scope& scope, std::string_view alias) {
  const auto is_longer = [&](const auto& other) {
    return other.second.is_declared && other.second.step && other.first.size() > alias.size() && other.first.starts_with(alias) && other.first[alias.size()] == '_';
  };
  return std::ranges::any_of(scope.aliases, is_longer);
}

void check_field(Analysis& analysis, const Scope& scope, const StepName& step, const vpl::Name& field) {
  const Shape& shape = scope.aliases.find(*step.name)->second.shape;
  if (shape.closed && shape.find(field.text) == nullptr && field.text != "timestamp") warn_unknown_field(analysis, field, shape, fmt::format("`{}`", *step.name));
}

/// `a.f`, and ways on into its value: `a.f.g`, `a.f[0].g`.
struct StepField {
  StepName step;
  const vpl::Name* field = nullptr;  // the first one
  std::string path;                  // catalog::FieldPath
  std::string text;                  // behind the alias
};

std::optional<StepField> step_field(Analysis& analysis, const Scope& scope, const vpl::Expression& expression) {
  if (const auto* member = std::get_if<vpl::Member>(&expression.node)) {
    const std::string& name = member->name.text;
    if (const std::optional<StepName> step = step_name(scope, *member->object)) {
      return StepField{.step = *step, .field = &member->name, .path = name, .text = "." + name};
    }
    std::optional<StepField> before = step_field(analysis, scope, *member->object);
    if (!before) return std::nullopt;
    before->path = catalog::FieldPath::entry(before->path, name);
    before->text += "." + name;
    return before;
  }
  const auto* index = std::get_if<vpl::Index>(&expression.node);
  std::optional<StepField> before = index == nullptr ? std::nullopt : step_field(analysis, scope, *index->object);
  const data::Value place = before ? constant_value(analysis, *index->index) : data::Value();
  if (place.kind() != data::Kind::integer) return std::nullopt;
  before->path = catalog::FieldPath::element(before->path, place.as_integer());
  before->text += fmt::format("[{}]", place.as_integer());
  return before;
}

/// A sequence function of a whole alias or of one of its fields.
std::optional<catalog::SequenceValue> call_value(Analysis& analysis, const Scope& scope, const vpl::CallExpression& call) {
  const std::string* name = bare_name(*call.callee);
  if (name == nullptr || call.arguments.size() != 1 || !call.arguments[0].value || analysis.declarations.functions.contains(*name)) {
    return std::nullopt;
  }
  const auto function = std::ranges::find(functions, *name, &Function::name);
  if (function == functions.end()) return std::nullopt;
  const vpl::Expression& argument = *call.arguments[0].value;
  if (const std::optional<StepName> step = step_name(scope, argument)) {
    if (!function->of_events) return std::nullopt;
    const std::string_view shown = function->kind == Kind::count ? "count" : function->name;
    return catalog::SequenceValue{.kind = function->kind, .step = step->step, .field = {}, .name = fmt::format("{}({})", shown, *step->name)};
  }
  if (!function->of_fields) return std::nullopt;
  std::optional<StepField> of = step_field(analysis, scope, argument);
  if (!of) return std::nullopt;
  check_field(analysis, scope, of->step, *of->field);
  return catalog::SequenceValue{
      .kind = function->kind, .step = of->step.step, .field = std::move(of->path), .name = fmt::format("{}({}{})", *name, *of->step.name, of->text)};
}

/// A sequence function of what is computed from each event: `sum(a.n * 2)`, `count_if(a.n > 5)`.
std::optional<Typed> computed_value(Analysis& analysis, Scope& scope, const vpl::CallExpression& call) {
  const std::string* name = bare_name(*call.callee);
  if (name == nullptr || call.arguments.size() != 1 || !call.arguments[0].value || analysis.declarations.functions.contains(*name)) {
    return std::nullopt;
  }
  const bool counts_true = *name == "count_if";
  const auto function = std::ranges::find(functions, counts_true ? std::string_view("count") : std::string_view(*name), &Function::name);
  const vpl::Expression& argument = *call.arguments[0].value;
  if (function == functions.end() || !function->of_fields || bare_name(argument) != nullptr || !is_of_each_event(analysis, scope, *name, argument)) {
    return std::nullopt;
  }
  std::optional<Element> element = lower_element(analysis, scope, *name, argument);
  if (!element) return no_value();
  catalog::ExpressionPtr& expression = element->computed->expression;
  const std::string text = expression->text();
  if (counts_true) expression = expr::conditional(expression, expr::literal(data::Value::boolean(true)), expr::literal(data::Value::null()));
  if (*name == "count" && element->kind == StaticKind::boolean) {
    analysis
        .warning(code::count_of_condition, call.callee->at,
                 "count() also counts events for which this condition is false")
        .help = "use `count_if(condition)` to count only events for which the condition is true";
  }
  return column(analysis, scope, call.callee->at,
                {.kind = function->kind, .step = element->step, .field = text, .name = fmt::format("{}({})", *name, text), .computed = std::move(element->computed)});
}

/// `distinct_count(a.f, nulls: skip)`. With either word it is a computed value, which gets no warning about nulls.
std::optional<Typed> distinct_count_with_nulls(Analysis& analysis, Scope& scope, const vpl::CallExpression& call) {
  const std::string* name = bare_name(*call.callee);
  if (name == nullptr || *name != "distinct_count" || analysis.declarations.functions.contains(*name) ||
      call.arguments.size() != 2)
    return std::nullopt;
  const vpl::Argument &argument = call.arguments[0], &nulls = call.arguments[1];
  if (!argument.value || !nulls.value || !nulls.name || nulls.name->text != "nulls" ||
      !is_of_each_event(analysis, scope, *name, *argument.value))
    return std::nullopt;
  const std::string* const word = bare_name(*nulls.value);
  if (word == nullptr || (*word != "skip" && *word != "count")) {
    analysis.error(code::argument_out_of_domain, nulls.value->at,
                   "invalid argument of distinct_count(): `nulls` must be `skip` or `count`");
    return no_value();
  }
  std::optional<Element> element = lower_element(analysis, scope, *name, *argument.value);
  if (!element) return no_value();
  catalog::ExpressionPtr& expression = element->computed->expression;
  const std::string text = expression->text();
  if (*word == "skip")
    expression = expr::conditional(expr::is_null(expression, false), no_value().expression, expression);
  return column(analysis, scope, call.callee->at,
                {.kind = Kind::distinct_count,
                 .step = element->step,
                 .field = text,
                 .name = fmt::format("{}({}, nulls: {})", *name, text, *word),
                 .computed = std::move(element->computed)});
}

/// One per-event argument of an aggregate, named by its text. None after an error.
std::optional<catalog::SequenceValue> step_argument(Analysis& analysis, const Scope& scope, std::string_view function,
                                                    const vpl::Expression& argument) {
  if (const std::optional<StepField> of = step_field(analysis, scope, argument)) {
    check_field(analysis, scope, of->step, *of->field);
    return {{.kind = Kind::last, .step = of->step.step, .field = of->path, .name = *of->step.name + of->text}};
  }
  const std::optional<Element> of = lower_element(analysis, scope, function, argument);
  if (!of) return std::nullopt;
  const std::string text = of->computed->expression->text();
  return {{.kind = Kind::last, .step = of->step, .field = text, .name = text, .computed = of->computed}};
}

/// Whether the call of an aggregate is over a step, and not of the function with the same name.
bool is_over_step(Analysis& analysis, const Scope& scope, const std::string& name, const vpl::CallExpression& call) {
  if (analysis.declarations.functions.contains(name)) return false;
  const bool is_chosen = scope.captures != nullptr &&
                         std::ranges::any_of(scope.aliases, [](const auto& each) { return each.second.is_chosen; });
  if (analysis.catalog.function(name) != nullptr &&
      (is_chosen || std::ranges::count(functions, name, &Function::name) > 0))
    return false;
  return std::ranges::any_of(call.arguments, [&](const vpl::Argument& each) {
    if (!each.value) return false;
    const std::optional<StepField> of = step_field(analysis, scope, *each.value);
    return (of && scope.aliases.at(*of->step.name).repeats) || is_of_each_event(analysis, scope, name, *each.value);
  });
}

/// Any other aggregate of the Catalog: `stddev(a.f)`, `percentile(a.n * 2, 0.9)`.
Typed catalog_value(Analysis& analysis, Scope& scope, const catalog::AggregateDescriptor& aggregate,
                    const vpl::CallExpression& call) {
  const std::size_t errors = analysis.errors;
  std::map<std::size_t, const vpl::Expression*> per_event;
  catalog::StepAggregate bound{.descriptor = &aggregate, .of_array = analysis.catalog.function(aggregate.name)};
  bound.constants = bind_constants(analysis, scope, aggregate, call, per_event).constants;
  std::vector<std::string> argument_texts(bound.constants.size());
  std::ranges::transform(bound.constants, argument_texts.begin(),
                         [](const data::Value& each) { return each.is_missing() ? "" : expr::literal(each)->text(); });
  std::optional<catalog::SequenceValue> value;
  for (const auto& [position, argument] : per_event) {
    std::optional<catalog::SequenceValue> each = step_argument(analysis, scope, aggregate.name, *argument);
    if (!each) return no_value();
    bound.positions.push_back(position);
    argument_texts[position] = std::exchange(each->name, fmt::format("last({})", each->name));
    if (!value) value = std::move(each);
    else if (each->step != value->step)
      analysis.error(code::element_expression, argument->at, "the arguments of this aggregate refer to different steps")
          .help = "use fields of the same step in all arguments";
    else if (scope.sequence_values != nullptr) bound.further.push_back(index_among(*scope.sequence_values, *each));
  }
  if (!value || analysis.errors > errors) return no_value();
  bound.takes_numbers = aggregate.make(bound.constants)->takes_numbers();
  while (argument_texts.back().empty()) argument_texts.pop_back();
  value->kind = Kind::collect;
  value->name = fmt::format("{}({})", aggregate.name, fmt::join(argument_texts, ", "));
  value->call = std::move(bound);
  return column(analysis, scope, call.callee->at, std::move(*value));
}

/// The step of `a[i]`, `first(a)` and `last(a)`.
std::optional<StepName> element_step(const Scope& scope, const vpl::Expression& expression) {
  if (const auto* index = std::get_if<vpl::Index>(&expression.node)) return step_name(scope, *index->object);
  const auto* call = std::get_if<vpl::CallExpression>(&expression.node);
  return call == nullptr || call->arguments.empty() || !call->arguments[0].value ? std::nullopt : step_name(scope, *call->arguments[0].value);
}

}  // namespace

Typed absent_event(Analysis& analysis, std::string_view alias, SourceSpan at) {
  analysis
      .warning(code::never_has_value, at,
               fmt::format("`{}` refers to a negated step, so its fields never have a value", alias))
      .help = "use the fields of an earlier step";
  return no_value();
}

std::optional<Typed> lower_sequence_call(Analysis& analysis, Scope& scope, const vpl::CallExpression& call) {
  if (!scope.is_pattern) return std::nullopt;
  const std::string* const name = bare_name(*call.callee);
  if (name != nullptr && call.arguments.size() == 1 && call.arguments[0].value && std::ranges::find(functions, *name, &Function::name) != functions.end()) {
    const auto* member = std::get_if<vpl::Member>(&call.arguments[0].value->node);
    const vpl::Expression& of = member == nullptr ? *call.arguments[0].value : *member->object;
    if (is_absent(scope, of)) return absent_event(analysis, *bare_name(of), of.at);
  }
  if (std::optional<Typed> count = distinct_count_with_nulls(analysis, scope, call)) return count;
  std::optional<catalog::SequenceValue> value = call_value(analysis, scope, call);
  if (value) return column(analysis, scope, call.callee->at, std::move(*value));
  if (std::optional<Typed> computed = computed_value(analysis, scope, call)) return computed;
  const catalog::AggregateDescriptor* const aggregate = name == nullptr ? nullptr : analysis.catalog.aggregate(*name);
  if (aggregate == nullptr || !is_over_step(analysis, scope, *name, call)) return std::nullopt;
  return catalog_value(analysis, scope, *aggregate, call);
}

std::optional<Typed> lower_sequence_member(Analysis& analysis, Scope& scope, const vpl::Member& member) {
  if (!scope.is_pattern || is_over_rows(scope)) return std::nullopt;
  const std::string& field = member.name.text;
  if (const std::optional<StepName> step = step_name(scope, *member.object)) {
    if (field == "LEN") {
      return column(analysis, scope, member.object->at, {.kind = Kind::count, .step = step->step, .field = {}, .name = fmt::format("count({})", *step->name)});
    }
    // The events of a step without alias are no part of a match: only what is asked for by the type's name. Nor is a field that shares its name
    // in the match with that of another step: a.b_c and a_b.c.
    if (scope.captures == nullptr && (!scope.aliases.find(*step->name)->second.is_declared || shares_names(scope, *step->name))) {
      check_field(analysis, scope, *step, member.name);
      return column(analysis, scope, member.object->at,
                    {.kind = Kind::last, .step = step->step, .field = field, .name = fmt::format("{}.{}", *step->name, field)});
    }
    return std::nullopt;
  }
  std::optional<catalog::SequenceValue> value = element(analysis, scope, *member.object);
  if (const auto* call = std::get_if<vpl::CallExpression>(&member.object->node); !value && call != nullptr) {
    value = call_value(analysis, scope, *call);
    if (value && (!value->field.empty() || (value->kind != Kind::first && value->kind != Kind::last))) value.reset();
  }
  if (!value) return std::nullopt;
  const std::optional<StepName> step = element_step(scope, *member.object);
  if (step) check_field(analysis, scope, *step, member.name);
  value->field = field;
  value->name += "." + field;
  return column(analysis, scope, member.object->at, std::move(*value));
}

std::optional<Typed> lower_sequence_index(Analysis& analysis, Scope& scope, const vpl::Index& index) {
  if (is_absent(scope, *index.object)) return absent_event(analysis, *bare_name(*index.object), index.object->at);
  const std::optional<StepName> step = step_name(scope, *index.object);
  if (!step) return std::nullopt;
  const vpl::Expression* const place = index.index.get();
  const data::Value constant = constant_value(analysis, *place);
  if (constant.kind() == data::Kind::integer) {
    return column(analysis, scope, index.object->at,
                  {.kind = Kind::element,
                   .step = step->step,
                   .field = {},
                   .index = constant.as_integer(),
                   .name = fmt::format("{}[{}]", *step->name, constant.as_integer())});
  }
  const Typed all = column(analysis, scope, index.object->at,
                           {.kind = Kind::collect, .step = step->step, .field = {}, .name = fmt::format("collect({})", *step->name)});
  return Typed{expr::index(all.expression, lower(analysis, scope, *place).expression), {StaticKind::map}};
}

}  // namespace varpulis::sema
