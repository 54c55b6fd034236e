#include "sema/constant_value.h"

#include "data/text.h"

namespace varpulis::sema {
namespace {

/// Whether an expression is the same for every event, or at least each time that one event is looked at, as far as its text tells.
class ConstantCheck {
 public:
  enum class Of : std::uint8_t { all_events, one_event };
  /// `scope`: where fields and aliases may hide variables; null: nowhere.
  ConstantCheck(const Analysis& analysis, Of of, const Scope* scope) : analysis_(analysis), of_(of), scope_(scope) {}

  bool check(const vpl::Expression& expression) const { return std::visit(*this, expression.node); }

  bool operator()(const vpl::NullLiteral&) const { return true; }
  bool operator()(const vpl::BoolLiteral&) const { return true; }
  bool operator()(const vpl::IntegerLiteral&) const { return true; }
  bool operator()(const vpl::FloatLiteral&) const { return true; }
  bool operator()(const vpl::TextLiteral&) const { return true; }
  bool operator()(const vpl::FormattedText& node) const {
    return std::ranges::all_of(node.parts, [this](const vpl::TextPart& each) { return !each.value || check(*each.value); });
  }
  bool operator()(const vpl::DurationLiteral&) const { return true; }
  bool operator()(const vpl::TimestampLiteral&) const { return true; }
  bool operator()(const vpl::NameExpression& node) const {
    if (of_ == Of::one_event) return !analysis_.declarations.tables.contains(node.name);
    const bool is_hidden =
        scope_ != nullptr && (scope_->aliases.contains(node.name) || scope_->shape == nullptr || scope_->shape->may_have(node.name));
    if (is_hidden) return false;
    const auto variable = analysis_.declarations.variables.find(node.name);
    return !analysis_.binds_sql && variable != analysis_.declarations.variables.end() && !variable->second.is_mutable;
  }
  bool operator()(const vpl::ArrayLiteral& node) const {
    return std::ranges::all_of(node.elements, [this](const vpl::Expression& each) { return check(each); });
  }
  bool operator()(const vpl::MapLiteral& node) const {
    return std::ranges::all_of(node.entries, [this](const vpl::MapEntry& each) { return check(each.value); });
  }
  bool operator()(const vpl::Unary& node) const { return check(*node.operand); }
  bool operator()(const vpl::Binary& node) const { return check(*node.left) && check(*node.right); }
  bool operator()(const vpl::IsNull& node) const { return check(*node.operand); }
  bool operator()(const vpl::Conditional& node) const {
    return check(*node.condition) && check(*node.then) && check(*node.otherwise);
  }
  bool operator()(const vpl::Member& node) const { return check(*node.object); }
  bool operator()(const vpl::Index& node) const { return check(*node.object) && check(*node.index); }
  bool operator()(const vpl::Slice& node) const {
    return check(*node.object) && (!node.begin || check(*node.begin)) && (!node.end || check(*node.end));
  }
  bool operator()(const vpl::CallExpression& node) const {
    const auto* method = std::get_if<vpl::Member>(&node.callee->node);
    const std::string* name = method != nullptr ? &method->name.text : bare_name(*node.callee);
    if (name == nullptr || (method == nullptr && analysis_.declarations.functions.contains(*name))) return false;
    const catalog::FunctionDescriptor* function = analysis_.catalog.function(*name);
    // `count(a)` and its like look at the events of a match.
    const bool is_of_match = of_ == Of::one_event && method == nullptr && function == nullptr &&
                             analysis_.catalog.aggregate(*name) != nullptr;
    if (!is_of_match && (function == nullptr || !function->pure || function->call == nullptr)) return false;
    if (method != nullptr && !check(*method->object)) return false;
    return std::ranges::all_of(node.arguments, [this](const vpl::Argument& each) { return each.value && check(*each.value); });
  }
  bool operator()(const vpl::Lambda&) const { return false; }
  bool operator()(const vpl::ErrorExpression&) const { return false; }

 private:
  const Analysis& analysis_;
  Of of_;
  const Scope* scope_;
};

/// Missing where the expression is no constant.
data::Value constant_value(Analysis& analysis, const Scope* hides_variables, const vpl::Expression& expression) {
  if (!ConstantCheck(analysis, ConstantCheck::Of::all_events, hides_variables).check(expression)) return {};
  Scope scope;  // names are variables, whatever fields events have
  const std::size_t errors = analysis.errors;
  const catalog::ExpressionPtr lowered = lower(analysis, scope, expression).expression;
  return analysis.errors > errors ? data::Value() : LoadTime(analysis.bound.globals).value(*lowered);
}

}  // namespace

LoadTime::LoadTime(const catalog::Globals& globals) {
  auto batch = std::make_shared<data::Batch>();
  batch->schema = std::make_shared<const data::Schema>();
  batch->rows = 1;
  row_.batch = std::move(batch);
  auto keys = std::make_shared<data::Keys>();
  keys->position.push_back(0);
  keys->time.push_back(0);
  row_.keys = std::move(keys);
  row_.selection = data::Selection::all(1);
  row_.type = std::make_shared<const std::string>();
  epoch_.positions = 1;
  epoch_.types.push_back(row_);
  epoch_.type_of_position.push_back(0);
  epoch_.clock.push_back(0);
  context_.epoch = &epoch_;
  context_.globals = &globals;
}

data::Value LoadTime::value(const catalog::BoundExpression& expression) {
  if (const data::Value* constant = expression.constant()) return *constant;
  return expression.evaluate(row_, context_)->value(0);
}

std::string LoadTime::why_none(const catalog::BoundExpression& expression) { return expression.explain(row_, 0, context_).text; }

data::Value constant_value(Analysis& analysis, const vpl::Expression& expression) {
  return constant_value(analysis, nullptr, expression);
}

data::Value constant_value(Analysis& analysis, const Scope& scope, const vpl::Expression& expression) {
  return constant_value(analysis, &scope, expression);
}

bool is_constant(const Analysis& analysis, const vpl::Expression& expression) {
  return ConstantCheck(analysis, ConstantCheck::Of::all_events, nullptr).check(expression);
}

bool is_repeatable(const Analysis& analysis, const vpl::Expression& expression) {
  return ConstantCheck(analysis, ConstantCheck::Of::one_event, nullptr).check(expression);
}

std::optional<std::uint64_t> constant_duration(Analysis& analysis, const vpl::Expression& expression, std::string_view what) {
  const data::Value value = constant_value(analysis, expression);
  if (value.kind() == data::Kind::duration) return value.as_duration();
  Diagnostic& found = analysis.error(value.is_missing() ? code::not_constant : code::not_a_duration, expression.at,
                                     fmt::format("invalid value: {} must be a constant duration such as `30s`", what));
  explain_constant(analysis, expression, value, true, found);
  return std::nullopt;
}

void explain_constant(const Analysis& analysis, const vpl::Expression& expression, const data::Value& value, bool wants_duration,
                      Diagnostic& found) {
  const bool is_computed = std::holds_alternative<vpl::NameExpression>(expression.node) ||
                           std::holds_alternative<vpl::CallExpression>(expression.node) || std::holds_alternative<vpl::Member>(expression.node);
  if (is_computed && !value.is_missing()) found.label = fmt::format("evaluates to {}", data::display(value));
  if (const auto* number = std::get_if<vpl::IntegerLiteral>(&expression.node); wants_duration && number != nullptr) {
    found.label = "missing unit";
    found.help = fmt::format("add a unit: `{0}s` for seconds, `{0}ms` for milliseconds", number->value);
  } else if (value.is_missing()) {
    found.help = "use a constant; this value is evaluated when the program is loaded and cannot depend on an event";
    const std::string* bare = bare_name(expression);
    const auto variable = bare == nullptr ? analysis.declarations.variables.end() : analysis.declarations.variables.find(*bare);
    if (variable == analysis.declarations.variables.end() || !variable->second.is_mutable) return;
    found.labels.push_back({.at = variable->second.at, .message = "declared as mutable here"});
    found.help = "declare it with `let`";
  }
}

}  // namespace varpulis::sema
