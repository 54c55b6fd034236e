#include "sema/lower_expression.h"

#include <algorithm>

#include "base/name.h"
#include "sema/arithmetic_kind.h"
#include "sema/lower_table.h"
#include "sema/notes.h"

namespace varpulis::sema {
namespace {

expr::BinaryOperator lowered(vpl::BinaryOperator op) {
  using From = vpl::BinaryOperator;
  using To = expr::BinaryOperator;
  switch (op) {
    case From::range: return To::range;
    case From::range_inclusive: return To::range_inclusive;
    case From::logical_or: return To::logical_or;
    case From::logical_and: return To::logical_and;
    case From::equal: return To::equal;
    case From::not_equal: return To::not_equal;
    case From::less: return To::less;
    case From::less_equal: return To::less_equal;
    case From::greater: return To::greater;
    case From::greater_equal: return To::greater_equal;
    case From::in: return To::in;
    case From::not_in: return To::not_in;
    case From::bit_or: return To::bit_or;
    case From::bit_xor: return To::bit_xor;
    case From::bit_and: return To::bit_and;
    case From::shift_left: return To::shift_left;
    case From::shift_right: return To::shift_right;
    case From::add: return To::add;
    case From::subtract: return To::subtract;
    case From::multiply: return To::multiply;
    case From::divide: return To::divide;
    case From::remainder: return To::remainder;
    case From::power: return To::power;
    case From::logical_xor:
    case From::followed_by: break;  // only in bodies of `.pattern`, which are not lowered
  }
  return To::logical_and;
}

class Lowering {
 public:
  Lowering(Analysis& analysis, Scope& scope, SourceSpan at) : analysis_(analysis), scope_(scope), at_(at) {}

  Typed operator()(const vpl::ErrorExpression&) { return no_value(); }
  Typed operator()(const vpl::NullLiteral&) { return literal(data::Value::null()); }
  Typed operator()(const vpl::BoolLiteral& node) { return literal(data::Value::boolean(node.value)); }
  Typed operator()(const vpl::IntegerLiteral& node) { return literal(data::Value::integer(node.value)); }
  Typed operator()(const vpl::FloatLiteral& node) { return literal(data::Value::real(node.value)); }
  Typed operator()(const vpl::TextLiteral& node) { return literal(data::Value::text(node.value)); }
  Typed operator()(const vpl::FormattedText& node) {
    const catalog::FunctionDescriptor* const format = analysis_.catalog.function("format");
    if (format == nullptr) return no_value();
    // Texts that look like places of format() are values as well.
    const bool has_places = std::ranges::any_of(node.parts, [](const vpl::TextPart& each) { return each.text.find("{}") != std::string::npos; });
    std::string places;
    std::vector<catalog::ExpressionPtr> arguments(1);
    for (const vpl::TextPart& piece : node.parts) {
      if (has_places) arguments.push_back(expr::literal(data::Value::text(piece.text)));
      places += has_places ? "{}" : piece.text;
      if (!piece.value) continue;
      arguments.push_back(part(*piece.value).expression);
      places += "{}";
    }
    arguments.front() = expr::literal(data::Value::text(places));
    return {expr::call(*format, std::move(arguments), 0), {StaticKind::text}};
  }
  Typed operator()(const vpl::DurationLiteral& node) { return literal(data::Value::duration(node.ns)); }
  Typed operator()(const vpl::TimestampLiteral& node) { return literal(data::Value::timestamp({node.ns})); }

  Typed operator()(const vpl::NameExpression& node) { return name(node.name); }

  Typed operator()(const vpl::ArrayLiteral& node) {
    std::vector<catalog::ExpressionPtr> elements;
    for (const vpl::Expression& element : node.elements) elements.push_back(part(element).expression);
    return {expr::array(std::move(elements)), {StaticKind::array}};
  }

  Typed operator()(const vpl::MapLiteral& node) {
    std::vector<std::pair<std::string, catalog::ExpressionPtr>> entries;
    for (const vpl::MapEntry& entry : node.entries) entries.emplace_back(entry.key.text, part(entry.value).expression);
    return {expr::map(std::move(entries)), {StaticKind::map}};
  }

  Typed operator()(const vpl::Unary& node) {
    const Typed operand = part(*node.operand);
    const StaticKind kind = operand.type.kind;
    switch (node.op) {
      case vpl::UnaryOperator::negate:
        if (is_known(kind) && !is_number(kind)) never(fmt::format("`-` requires a number, found {}", describe(kind)));
        return {expr::unary(expr::UnaryOperator::negate, operand.expression),
                {is_number(kind) ? kind : StaticKind::unknown}};
      case vpl::UnaryOperator::bit_not:
        if (is_known(kind) && kind != StaticKind::integer && kind != StaticKind::number) {
          never(fmt::format("`~` requires an integer, found {}", describe(kind)));
        }
        return {expr::unary(expr::UnaryOperator::bit_not, operand.expression), {StaticKind::integer}};
      case vpl::UnaryOperator::logical_not:
        if (is_known(kind) && kind != StaticKind::boolean)
          never(fmt::format("`not` requires a boolean, found {}", describe(kind))).help =
              "write a comparison, such as `x > 0`";
        return {expr::unary(expr::UnaryOperator::logical_not, operand.expression), {StaticKind::boolean}};
    }
    return no_value();
  }

  Typed operator()(const vpl::Binary& node) {
    Typed result = binary(node);
    if (node.op == vpl::BinaryOperator::logical_or)
      result.expression = expr::with_set_lookups(std::move(result.expression));
    return result;
  }

  /// The left side of an `or`. A chain is optimized once, as a whole.
  Typed rest_of_chain(const vpl::Expression& expression) {
    const auto* node = std::get_if<vpl::Binary>(&expression.node);
    if (node == nullptr || node->op != vpl::BinaryOperator::logical_or) return part(expression);
    Typed lowered = Lowering(analysis_, scope_, expression.at).binary(*node);
    if (analysis_.options.notes != nullptr) note_expression(analysis_, scope_, expression, lowered.type.kind);
    return lowered;
  }

  Typed binary(const vpl::Binary& node) {
    using Op = vpl::BinaryOperator;
    Typed left = node.op == Op::logical_or ? rest_of_chain(*node.left) : part(*node.left);
    Typed right = part(*node.right);
    match_times(analysis_, scope_, node, left, right);
    const StaticKind a = left.type.kind;
    const StaticKind b = right.type.kind;
    Typed result{expr::binary(lowered(node.op), left.expression, right.expression), {}};
    switch (node.op) {
      case Op::logical_xor:
      case Op::followed_by:
        analysis_
            .error(code::operator_argument, node.op_at,
                   "`xor` and `->` are not allowed in an expression outside `.pattern`")
            .help = "for exclusive or, write `a != b`; for a sequence, write `stream S = A -> B`";
        return no_value();
      case Op::equal:
      case Op::not_equal:
        result.type.kind = StaticKind::boolean;
        if (!comparable(a, b)) {
          never(fmt::format("{} never equals {}: `{}` is always {}", describe(a), describe(b),
                            node.op == Op::equal ? "==" : "!=", node.op == Op::equal ? "false" : "true"));
        }
        break;
      case Op::less:
      case Op::less_equal:
      case Op::greater:
      case Op::greater_equal:
        result.type.kind = StaticKind::boolean;
        if (!orderable(a, b))
          never(fmt::format("cannot compare {} with {} using `<`, `<=`, `>` or `>=`", describe(a), describe(b)));
        break;
      case Op::logical_or:
      case Op::logical_and:
        result.type.kind = StaticKind::boolean;
        for (const auto& [kind, side] : {std::pair{a, node.left.get()}, std::pair{b, node.right.get()}}) {
          if (is_known(kind) && kind != StaticKind::boolean) {
            never_at(side->at, fmt::format("`{}` requires boolean operands, found {}",
                                           node.op == Op::logical_or ? "or" : "and", describe(kind)))
                .help = "write a comparison, such as `x > 0`";
          }
        }
        break;
      case Op::in:
      case Op::not_in:
        result.type.kind = StaticKind::boolean;
        if (is_known(b) && b != StaticKind::array && b != StaticKind::map && b != StaticKind::text) {
          never(fmt::format("the right operand of `in` must be an array, a map or a string, found {}", describe(b)))
              .help = "put a range in parentheses, as in `x in (1..=9)`, or list the values, as in `x in [1, 2]`";
        }
        break;
      case Op::range:
      case Op::range_inclusive: result.type.kind = StaticKind::array; break;
      case Op::bit_or:
      case Op::bit_xor:
      case Op::bit_and:
      case Op::shift_left:
      case Op::shift_right: result.type.kind = StaticKind::integer; break;
      case Op::add:
      case Op::subtract:
      case Op::multiply:
      case Op::divide:
      case Op::remainder:
      case Op::power: {
        bool fits = true;
        result.type.kind = arithmetic_kind(node.op, a, b, fits);
        if (!fits) {
          Diagnostic& found =
              never(fmt::format("this operator cannot be applied to {} and {}", describe(a), describe(b)));
          if (node.op == Op::add && (a == StaticKind::text || b == StaticKind::text)) {
            found.help =
                "only strings and numbers can be concatenated with a string; convert the other operand with "
                "to_string(...), or write "
                "f\"... {value} ...\"";
          }
        }
        break;
      }
    }
    return result;
  }

  Typed operator()(const vpl::IsNull& node) {
    return {expr::is_null(part(*node.operand).expression, node.negated), {StaticKind::boolean}};
  }

  Typed operator()(const vpl::Conditional& node) {
    const catalog::ExpressionPtr condition = lower_condition(analysis_, scope_, *node.condition);
    const Typed then = part(*node.then);
    const Typed otherwise = part(*node.otherwise);
    StaticType type;
    if (then.type.kind == otherwise.type.kind) {
      type = then.type;
    } else if (is_number(then.type.kind) && is_number(otherwise.type.kind)) {
      type.kind = StaticKind::number;
    }
    return {expr::conditional(condition, then.expression, otherwise.expression), type};
  }

  Typed operator()(const vpl::Member& node) { return lower_member(analysis_, scope_, node, at_); }

  Typed operator()(const vpl::Index& node) {
    if (std::optional<Typed> value = lower_sequence_index(analysis_, scope_, node)) return std::move(*value);
    const Typed index = part(*node.index);
    return {expr::index(part(*node.object).expression, index.expression), {}};
  }

  Typed operator()(const vpl::Slice& node) {
    const Typed object = part(*node.object);
    const auto bound = [&](const vpl::ExpressionPtr& each) { return each ? part(*each).expression : nullptr; };
    return {expr::slice(object.expression, bound(node.begin), bound(node.end)), object.type};
  }

  Typed operator()(const vpl::CallExpression& node) { return lower_call(analysis_, scope_, node, at_); }

  Typed operator()(const vpl::Lambda&) {
    analysis_.error(code::misplaced_lambda, at_, "a lambda is not allowed here").help =
        "pass the lambda to a function that accepts one, such as `.map(x => ...)`";
    return no_value();
  }

 private:
  static Typed literal(data::Value value) {
    const StaticKind kind = kind_of(value);
    return {expr::literal(std::move(value)), {kind}};
  }
  Typed part(const vpl::Expression& expression) { return lower(analysis_, scope_, expression); }

  Diagnostic& never(std::string message) { return never_at(at_, std::move(message)); }
  Diagnostic& never_at(SourceSpan at, std::string message) {
    Diagnostic& found = analysis_.warning(code::never_has_value, at, std::move(message));
    found.help =
        "convert the operand to a compatible type; values of different types are never equal and cannot be ordered";
    return found;
  }

  Typed name(const std::string& text) {
    const std::optional<std::size_t> variable = variable_meant(analysis_, scope_, text);
    if (scope_.locals != nullptr) {
      if (const Locals::Entry* local = scope_.locals->find(text)) return {expr::local(text, local->slot, variable), local->type};
    }
    if (table_meant(analysis_, scope_, text) != nullptr) return whole_table(text);
    const auto global = analysis_.declarations.variables.find(text);
    const bool is_global = !analysis_.binds_sql && global != analysis_.declarations.variables.end();
    if (is_over_rows(scope_)) return alias_of_aggregate(text, is_global);
    if (scope_.shape == nullptr && !scope_.in_function) return initialiser_name(text);
    const StaticType* field = scope_.shape != nullptr ? scope_.shape->find(text) : nullptr;
    if (field != nullptr && is_global) hides_variable(text, global->second);
    if (field == nullptr && !scope_.in_function) {
      const auto alias = scope_.aliases.find(text);
      // In the condition of a step a bare name is a field of the event at hand, whatever steps are called.
      const bool may_be_field = scope_.captures != nullptr && scope_.shape != nullptr && scope_.shape->may_have(text);
      if (alias != scope_.aliases.end() && alias->second.is_declared && scope_.is_pattern && !is_global && !may_be_field) return bare(text);
      if (!is_global && scope_.shape != nullptr && !scope_.shape->may_have(text)) absent_field(text);
    }
    return {expr::field(text, variable), field != nullptr ? *field : variable ? global->second.type : StaticType{}};
  }

  Typed whole_table(const std::string& text) {
    analysis_.error(code::table_use, at_, fmt::format("table `{}` cannot be used as a value", text)).help = fmt::format(
        "look up a row with `{0}[key].field`, test a key with `key in {0}`, or aggregate its rows in a stream that "
        "reads `{0}`",
        written_name(text));
    return no_value();
  }

  /// A declared field comes before the top-level name. Told once for each name.
  void hides_variable(const std::string& text, const VariableSymbol& variable) {
    const auto declares = [&](const auto& event) { return event.second.shape.find(text) != nullptr; };
    const auto event = std::ranges::find_if(analysis_.declarations.events, declares);
    if (event == analysis_.declarations.events.end()) return;
    std::string message =
        fmt::format("declared field `{}` hides the top-level `{}` with the same name", text, variable.keyword);
    for (const Diagnostic& told : analysis_.diagnostics.all()) {
      if (told.code == code::field_hides_variable && told.message == message) return;
    }
    Diagnostic& found = analysis_.warning(code::field_hides_variable, at_, std::move(message));
    found.labels.push_back({.at = variable.at, .message = "hidden by the field"});
    found.help = fmt::format("rename one of them, or refer to the field as `{}.{}`", written_name(event->first),
                             written_name(text));
  }

  Typed alias_of_aggregate(const std::string& text, bool is_global) {
    const bool is_earlier = scope_.earlier_aliases->contains(text);
    // `window_start` and `window_end`, which are no fields but known behind a window.
    const bool is_of_window = scope_.shape != nullptr && std::ranges::find(scope_.shape->open_prefixes, text) != scope_.shape->open_prefixes.end();
    // SQL has checked its names, and CUMULATE has the bounds without a `.window`.
    if (!is_earlier && !is_global && !is_of_window && !analysis_.binds_sql) {
      Diagnostic& found = analysis_.error(code::bare_field_in_aggregate, at_,
                                          fmt::format("field `{}` is used outside an aggregate function", text));
      found.label = "has one value per event";
      found.help = fmt::format("use an aggregate function such as last({})", written_name(text));
      found.fixes.push_back({.at = at_, .replacement = fmt::format("last({})", written_name(text)), .title = found.help, .applicability = Applicability::maybe_incorrect});
    }
    return {expr::field(text, is_earlier || !is_global ? std::nullopt : analysis_.global_slot(text)), {}};
  }

  Typed initialiser_name(const std::string& text) {
    const auto known = analysis_.declarations.variables.find(text);
    if (known == analysis_.declarations.variables.end() || known->second.slot >= scope_.globals_visible) {
      Diagnostic& found =
          analysis_.error(code::unknown_name, at_, fmt::format("variable `{}` is not declared before this use", text));
      suggest(found, at_, text, names_of(analysis_.declarations.variables),
              "declare the variable first; variables are initialized in program order, before any event is processed");
      return no_value();
    }
    return {expr::global(text, known->second.slot), known->second.type};
  }

  Typed bare(const std::string& text) {
    Diagnostic& found = analysis_.error(code::bare_alias, at_,
                                        fmt::format("`{}` is an event alias and cannot be used as a value", text));
    found.label = "an event has no single value";
    found.help = fmt::format("use a field, `{0}.field`, or the event count, `count({0})`", text);
    return no_value();
  }

  /// The step whose events may have the field, as the program can write it: `a.user`.
  std::vector<std::string> fields_of_steps(const std::string& text) const {
    std::vector<std::string> found;
    for (const auto& entry : scope_.aliases) {
      const Alias& alias = entry.second;
      const bool is_named = alias.is_declared || std::ranges::none_of(scope_.aliases, [&](const auto& other) {
                              return other.second.is_declared && other.second.step == alias.step;
                            });
      if (scope_.is_pattern && alias.step && !alias.is_absent && is_named && alias.shape.may_have(text)) {
        found.push_back(fmt::format("`{}.{}`", written_name(entry.first), written_name(text)));
      }
    }
    return found;
  }

  void absent_field(const std::string& text) {
    if (scope_.absent_field.empty() || text.starts_with('_') || text == "timestamp") return;
    Diagnostic& found =
        analysis_.warning(scope_.absent_field, at_, fmt::format("unknown field, alias or variable `{}`", text));
    std::vector<std::string> candidates = names_of(scope_.shape->fields);
    for (const std::string& variable : names_of(analysis_.declarations.variables)) candidates.push_back(variable);
    for (const auto& [name, alias] : scope_.aliases) {
      if (alias.is_declared && scope_.is_pattern) candidates.push_back(name);
    }
    const std::string of_steps = fmt::format("{}", fmt::join(fields_of_steps(text), " or "));
    if (scope_.absent_field == code::emits_own_name) {
      suggest_field(
          found, at_, text, candidates,
          fmt::format("the name is emitted as the string \"{0}\"; put {0} in quotes if that is intended{1}{2}", text,
                      of_steps.empty() ? "" : ", or write ", of_steps));
      return;
    }
    suggest_field(found, at_, text, candidates,
                  !of_steps.empty()
                      ? fmt::format("to read the field from a pattern step, write {}{}", of_steps,
                                    scope_.is_condition ? ", or move the condition to the step: `T where ...`" : "")
                  : candidates.empty() ? std::string("the event has no fields here")
                                       : fmt::format("available names: {}", fmt::join(candidates, ", ")));
  }

  Analysis& analysis_;
  Scope& scope_;
  SourceSpan at_;
};

}  // namespace

std::size_t Locals::add(std::string name, StaticType type) {
  places[name].push_back(entries.size());
  entries.push_back({.name = std::move(name), .slot = next, .type = type});
  slots = std::max(slots, next + 1);
  return next++;
}

const Locals::Entry* Locals::find(std::string_view name) const {
  const auto found = places.find(name);
  return found == places.end() || found->second.empty() ? nullptr : &entries[found->second.back()];
}

void Locals::keep(std::size_t count) {
  for (; entries.size() > count; entries.pop_back()) places[entries.back().name].pop_back();
}

std::optional<std::size_t> variable_meant(const Analysis& analysis, const Scope& scope, std::string_view name) {
  const std::optional<std::size_t> variable = analysis.global_slot(name);
  const bool is_field = scope.shape != nullptr && scope.shape->find(name) != nullptr;
  const bool is_hidden = scope.hidden_variables != nullptr && scope.hidden_variables->contains(name);
  return is_field || is_hidden || analysis.binds_sql ? std::nullopt : variable;
}

Typed no_value() { return {expr::literal(data::Value()), {}}; }

const std::string* bare_name(const vpl::Expression& expression) {
  const auto* node = std::get_if<vpl::NameExpression>(&expression.node);
  return node == nullptr ? nullptr : &node->name;
}

const std::string* text_literal(const vpl::Expression& expression) {
  const auto* node = std::get_if<vpl::TextLiteral>(&expression.node);
  return node == nullptr ? nullptr : &node->value;
}

Typed lower(Analysis& analysis, Scope& scope, const vpl::Expression& expression) {
  std::optional<Typed> lookup =
      analysis.declarations.tables.empty() ? std::nullopt : lower_table_lookup(analysis, scope, expression);
  Typed lowered = lookup ? std::move(*lookup) : std::visit(Lowering(analysis, scope, expression.at), expression.node);
  if (analysis.options.notes != nullptr) note_expression(analysis, scope, expression, lowered.type.kind);
  return lowered;
}

catalog::ExpressionPtr lower_condition(Analysis& analysis, Scope& scope, const vpl::Expression& expression) {
  const Typed condition = lower(analysis, scope, expression);
  const StaticKind kind = condition.type.kind;
  if (kind == StaticKind::unknown || kind == StaticKind::boolean) return condition.expression;
  if (condition.expression->constant() != nullptr) {
    Diagnostic& found = analysis.error(code::condition_literal, expression.at,
                                       fmt::format("condition must be a boolean, found {}", describe(kind)));
    found.help = "use a comparison; numbers and strings are never true by themselves";
  } else if (std::holds_alternative<vpl::NameExpression>(expression.node) ||
             std::holds_alternative<vpl::Member>(expression.node)) {
    Diagnostic& found = analysis.warning(code::condition_not_bool, expression.at,
                                         fmt::format("condition must be a boolean, found {}", describe(kind)));
    found.help = "add a comparison; as written, the condition is never true";
  } else {
    Diagnostic& found =
        analysis.warning(code::condition_arithmetic, expression.at,
                         fmt::format("condition must be a boolean, but evaluates to {}", describe(kind)));
    found.help = "compare the result with a value; as written, the condition is never true";
  }
  return condition.expression;
}

}  // namespace varpulis::sema
