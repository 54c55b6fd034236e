// `timestamp`: every event has one, its own field of that name or its time. Where a time is wanted, texts and numbers in the field are read as one.
#include "sema/lower_expression.h"

namespace varpulis::sema {
namespace {

constexpr std::string_view timestamp_field = "timestamp";

/// `a`, `first(a)`, `last(a)` or `a[1]`: an event that the program has a name for.
bool is_event(const Scope& scope, const vpl::Expression& expression) {
  if (const std::string* name = bare_name(expression)) {
    return scope.aliases.contains(*name) && (scope.locals == nullptr || scope.locals->find(*name) == nullptr);
  }
  if (const auto* index = std::get_if<vpl::Index>(&expression.node)) return scope.is_pattern && is_event(scope, *index->object);
  const auto* call = std::get_if<vpl::CallExpression>(&expression.node);
  const std::string* function = call == nullptr ? nullptr : bare_name(*call->callee);
  const bool is_end = function != nullptr && (*function == "first" || *function == "last") && call->arguments.size() == 1 && call->arguments[0].value;
  return is_end && scope.is_pattern && is_event(scope, *call->arguments[0].value);
}

/// Where the value of an expression comes from, as far as its text tells.
expr::TimeSite site_of(const Scope& scope, const vpl::Expression& expression, expr::TimesIn times) {
  expr::TimeSite site{.times = times};
  const vpl::Expression* part = &expression;
  // These return a value of their argument.
  while (const auto* call = std::get_if<vpl::CallExpression>(&part->node)) {
    const std::string* const function = bare_name(*call->callee);
    const bool passes_value =
        function != nullptr && (*function == "prev" || *function == "first" || *function == "last");
    if (!passes_value || call->arguments.size() != 1 || !call->arguments[0].value) return site;
    part = call->arguments[0].value.get();
  }
  if (const std::string* name = bare_name(*part)) site.field = *name;
  const auto* member = std::get_if<vpl::Member>(&part->node);
  if (member == nullptr) return site;
  site.field = member->name.text;
  for (part = member->object.get(); bare_name(*part) == nullptr;) {
    const auto* outer = std::get_if<vpl::Member>(&part->node);
    const auto* index = std::get_if<vpl::Index>(&part->node);
    const auto* call = std::get_if<vpl::CallExpression>(&part->node);
    part = outer != nullptr                              ? outer->object.get()
           : index != nullptr                            ? index->object.get()
           : call != nullptr && !call->arguments.empty() ? call->arguments[0].value.get()
                                                         : nullptr;
    if (part == nullptr) return site;
  }
  if (const auto alias = scope.aliases.find(*bare_name(*part)); alias != scope.aliases.end())
    site.type = alias->second.type;
  return site;
}

/// Outside of streams and functions there is no input.
bool has_input(const Scope& scope) { return scope.shape != nullptr || scope.in_function; }

/// A duration, also where its factor is a field of unknown type: `seconds * 1s`.
bool is_duration(const vpl::Expression& expression, const Typed& lowered) {
  if (lowered.type.kind == StaticKind::duration) return true;
  const auto* product = std::get_if<vpl::Binary>(&expression.node);
  const auto is_literal = [](const vpl::ExpressionPtr& side) {
    return std::holds_alternative<vpl::DurationLiteral>(side->node);
  };
  return product != nullptr && product->op == vpl::BinaryOperator::multiply &&
         (is_literal(product->left) || is_literal(product->right));
}

/// One side of an operator, if the other side makes it a time.
void match_time(const Analysis& analysis, const Scope& scope, vpl::BinaryOperator op, const vpl::Expression& written,
                Typed& side, bool is_beside_time, bool is_beside_duration) {
  using Op = vpl::BinaryOperator;
  if (!is_beside_time && !is_beside_duration) return;
  if (is_event_timestamp(analysis, scope, written)) {
    side = as_time(analysis, scope, written, std::move(side), expr::TimesIn::texts_and_numbers);
    return;
  }
  const bool is_shift = op == Op::add || op == Op::subtract;
  const bool wants_time =
      is_beside_time ? op == Op::subtract || (op >= Op::equal && op <= Op::greater_equal) : is_shift;
  if (!wants_time || is_known(side.type.kind) || !has_input(scope)) return;
  expr::TimeSite site = site_of(scope, written, expr::TimesIn::time_field);
  if (!site.field.empty()) side.expression = expr::as_time(std::move(side.expression), std::move(site));
}

}  // namespace

void note_duration_field(Analysis& analysis, const Scope& scope, vpl::BinaryOperator op,
                         const vpl::Expression& written) {
  using Op = vpl::BinaryOperator;
  const bool needs_duration = op == Op::add || op == Op::subtract || (op >= Op::equal && op <= Op::greater_equal);
  if (!needs_duration || scope.shape == nullptr || scope.in_function || is_over_rows(scope)) return;
  if (is_event_timestamp(analysis, scope, written)) return;
  const auto* const member = std::get_if<vpl::Member>(&written.node);
  const std::string* const name = bare_name(member != nullptr ? *member->object : written);
  if (name == nullptr || (scope.locals != nullptr && scope.locals->find(*name) != nullptr)) return;
  if (member == nullptr) {
    if (scope.shape->find(*name) == nullptr && !variable_meant(analysis, scope, *name))
      analysis.input_durations.insert(*name);
    return;
  }
  const std::string& field = member->name.text;
  const auto alias = scope.aliases.find(*name);
  if (alias == scope.aliases.end() || alias->second.shape.find(field) != nullptr) return;
  if (!alias->second.type.empty()) analysis.bound.duration_fields[alias->second.type].insert(field);
  else if (scope.shape->find(field) == nullptr) analysis.input_durations.insert(field);
}

bool is_event_timestamp(const Analysis& analysis, const Scope& scope, const vpl::Expression& expression) {
  if (const std::string* name = bare_name(expression)) {
    const bool is_local = scope.locals != nullptr && scope.locals->find(*name) != nullptr;
    const bool has_event = scope.shape != nullptr || scope.in_function;
    return *name == timestamp_field && !is_local && has_event && !is_over_rows(scope) && !variable_meant(analysis, scope, *name);
  }
  if (const auto* call = std::get_if<vpl::CallExpression>(&expression.node)) {
    const std::string* const function = bare_name(*call->callee);
    const bool is_previous = function != nullptr && *function == "prev" && scope.previous != nullptr && call->arguments.size() == 1;
    return is_previous && call->arguments[0].value && is_event_timestamp(analysis, scope, *call->arguments[0].value);
  }
  const auto* member = std::get_if<vpl::Member>(&expression.node);
  return member != nullptr && member->name.text == timestamp_field &&
         (is_event(scope, *member->object) || may_be_element(scope, *member->object));
}

bool may_be_element(const Scope& scope, const vpl::Expression& expression) {
  if (const std::string* name = bare_name(expression))
    return scope.locals != nullptr && scope.locals->find(*name) != nullptr;
  return std::holds_alternative<vpl::Index>(expression.node) ||
         std::holds_alternative<vpl::CallExpression>(expression.node);
}

Typed as_time(const Analysis& analysis, const Scope& scope, const vpl::Expression& expression, Typed lowered, expr::TimesIn times) {
  if (!is_event_timestamp(analysis, scope, expression)) return lowered;
  if (times == expr::TimesIn::texts_and_numbers) lowered.type = {StaticKind::timestamp};
  else if (lowered.type.kind == StaticKind::text) lowered.type = {};
  expr::TimeSite site = site_of(scope, expression, times);
  site.or_event_time = bare_name(expression) != nullptr;
  lowered.expression = expr::as_time(std::move(lowered.expression), std::move(site));
  return lowered;
}

Typed as_time_argument(const Analysis& analysis, const Scope& scope, const vpl::Expression& expression, Typed lowered) {
  if (is_event_timestamp(analysis, scope, expression))
    return as_time(analysis, scope, expression, std::move(lowered), expr::TimesIn::texts_and_numbers);
  if (lowered.type.kind == StaticKind::timestamp || !has_input(scope)) return lowered;
  lowered.expression = expr::as_time(std::move(lowered.expression), site_of(scope, expression, expr::TimesIn::texts));
  return lowered;
}

void match_times(Analysis& analysis, const Scope& scope, const vpl::Binary& node, Typed& left, Typed& right) {
  if (is_event_timestamp(analysis, scope, *node.left) && is_event_timestamp(analysis, scope, *node.right)) {
    if (node.op != vpl::BinaryOperator::subtract) return;  // as they are written, they compare as they are
    left = as_time(analysis, scope, *node.left, std::move(left), expr::TimesIn::texts);
    right = as_time(analysis, scope, *node.right, std::move(right), expr::TimesIn::texts);
    return;
  }
  const bool is_left_time = left.type.kind == StaticKind::timestamp, is_left_duration = is_duration(*node.left, left);
  if (is_left_duration) note_duration_field(analysis, scope, node.op, *node.right);
  if (is_duration(*node.right, right)) note_duration_field(analysis, scope, node.op, *node.left);
  match_time(analysis, scope, node.op, *node.left, left, right.type.kind == StaticKind::timestamp,
             is_duration(*node.right, right));
  match_time(analysis, scope, node.op, *node.right, right, is_left_time, is_left_duration);
}

}  // namespace varpulis::sema
