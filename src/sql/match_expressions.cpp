#include "sql/match_expressions.h"

#include <algorithm>

#include <fmt/format.h>

#include "sql/codes.h"
#include "sql/terms.h"
#include "sql/vpl_nodes.h"

namespace varpulis::sql {
namespace {

constexpr std::uint32_t navigation_offset_max = 1'000'000;

bool is_call_of(const Expression& expression, std::initializer_list<std::string_view> names) {
  return expression.kind == Expression::Kind::call && std::ranges::count(names, std::string_view(expression.text)) > 0;
}

bool is_navigation(const Expression& expression) { return is_call_of(expression, {"PREV", "NEXT", "FIRST", "LAST"}); }

bool is_match_function(const Expression& expression) {
  return is_call_of(expression, {"CLASSIFIER", "MATCH_NUMBER", "MATCH_ROWTIME"});
}

bool reads_match(const Expression& expression) {
  return is_navigation(expression) || is_match_function(expression) || is_aggregate(expression) ||
         std::ranges::any_of(expression.operands, &reads_match);
}

void add_conjuncts(const Expression& condition, std::vector<const Expression*>& to) {
  if (condition.kind != Expression::Kind::operation || condition.text != "AND") return to.push_back(&condition);
  for (const Expression& operand : condition.operands) add_conjuncts(operand, to);
}

std::optional<std::uint32_t> navigation_offset(const Expression& literal) {
  const std::optional<std::int64_t> offset = terms::natural_number(literal);
  if (!offset || *offset > navigation_offset_max) return std::nullopt;
  return static_cast<std::uint32_t>(*offset);
}

/// One column is two different readings if it is used both as it is written and as a time.
std::string reading_text(const Expression& expression, Type wanted) {
  return canonical_text(expression) + (wanted == Type::timestamp ? "::TIMESTAMP" : "");
}

}  // namespace

MatchExpressions::Added MatchExpressions::add_row_expression(const Expression& expression, Type wanted) {
  const auto [entry, is_new] = row_expressions_.try_emplace(reading_text(expression, wanted));
  if (is_new) {
    Term term = translate_term(expression, columns_, diagnostics_, wanted);
    entry->second.type = term.type;
    entry->second.index = add(with_explicit_null(std::move(term)), false);
  }
  return entry->second;
}

std::uint32_t MatchExpressions::add_start_value(std::uint32_t expression, const Expression& written) {
  Reading reading{.kind = Reading::Kind::start_value,
                  .name = fmt::format("PARTITION BY {}", canonical_text(written)),
                  .expression = expression};
  return add(add_reading(std::move(reading), written, Type::unknown).value, true);
}

MatchExpressions::Added MatchExpressions::add_measure(const Expression& expression) {
  defined_ = 0;
  Term term = translate_term(expression, *this, diagnostics_);
  const Type type = term.type;
  return {.index = add(with_explicit_null(std::move(term)), true), .type = type};
}

/// The conjuncts that read only the current row become the filter, which is evaluated by column.
void MatchExpressions::define(std::size_t variable, const Expression& condition) {
  defined_ = rowpattern::only(variable);
  std::vector<const Expression*> conjuncts;
  add_conjuncts(condition, conjuncts);
  Expression filter{.kind = Expression::Kind::operation, .at = condition.at, .text = "AND"};
  for (const Expression* const conjunct : conjuncts) {
    if (!reads_match(*conjunct) && reads_only_current_row(*conjunct)) {
      filter.operands.push_back(*conjunct);
      continue;
    }
    const std::uint32_t formula = add(translate_condition(*conjunct, *this, diagnostics_), true);
    clause_.variables[variable].conditions.push_back({.formula = formula, .comparison = comparison_of(*conjunct)});
  }
  if (filter.operands.empty()) return;
  remove_qualifiers(filter);
  const Expression& whole = filter.operands.size() == 1 ? filter.operands.front() : filter;
  clause_.variables[variable].filter = add(translate_condition(whole, columns_, diagnostics_), false);
}

std::optional<rowpattern::Comparison> MatchExpressions::comparison_of(const Expression& condition) const {
  const std::string& op = condition.text;
  if (condition.kind != Expression::Kind::operation || op.find_first_not_of("<=>") != std::string::npos)
    return std::nullopt;
  const auto left = reading_of_.find(&condition.operands.front()), right = reading_of_.find(&condition.operands.back());
  if (left == reading_of_.end() || right == reading_of_.end()) return std::nullopt;
  return rowpattern::Comparison{.left = left->second,
                                .right = right->second,
                                .if_less = op.starts_with('<'),
                                .if_equal = op.ends_with('='),
                                .if_greater = op.find('>') != std::string::npos};
}

std::optional<Term> MatchExpressions::resolve(const Expression& expression, Type wanted) {
  if (expression.kind == Expression::Kind::column || is_call_of(expression, {"PROCTIME"}))
    return read_row(position_of(expression), expression, expression, wanted);
  if (expression.kind == Expression::Kind::operation) return hoist_arithmetic(expression, wanted);
  const bool takes_semantics = is_call_of(expression, {"FIRST", "LAST"}) || is_aggregate(expression);
  if (expression.semantics != Expression::Semantics::unspecified && !takes_semantics) {
    return reject(expression, fmt::format("{} cannot be RUNNING or FINAL", expression.text),
                  "put the keyword before FIRST, LAST or an aggregate");
  }
  if (is_match_function(expression)) return match_function(expression);
  if (!is_navigation(expression) && !is_aggregate(expression)) return std::nullopt;
  if (enclosing_) {
    return reject(expression, fmt::format("{} cannot be inside a navigation or an aggregate", expression.text),
                  "only FIRST or LAST can be nested, directly in PREV or NEXT");
  }
  return is_navigation(expression) ? navigate(expression, wanted) : aggregate(expression, wanted);
}

/// As in Trino, a navigation applies to each column of its argument.
Term MatchExpressions::navigate(const Expression& call, Type wanted) {
  Reading reading;
  const Expression* const argument = read_navigation(call, reading);
  if (argument == nullptr) return {nodes::null(call.at)};
  enclosing_ = reading;
  Term term = translate_term(*argument, *this, diagnostics_, wanted);
  enclosing_.reset();
  if (const auto found = reading_of_.find(argument); found != reading_of_.end()) reading_of_[&call] = found->second;
  return term;
}

/// Returns the innermost argument; null after an error.
const Expression* MatchExpressions::read_navigation(const Expression& call, Reading& reading) {
  const bool is_physical = is_call_of(call, {"PREV", "NEXT"});
  std::optional<std::uint32_t> offset;
  if (call.operands.size() == 1) offset = is_physical ? 1 : 0;
  if (call.operands.size() == 2) offset = navigation_offset(call.operands.back());
  if (!offset || call.is_distinct) {
    reject(call, fmt::format("invalid arguments of {}", call.text),
           fmt::format("write {0}(x) or {0}(x, n), where n is an integer from 0 to {1}", call.text,
                       navigation_offset_max));
    return nullptr;
  }
  const Expression& argument = call.operands.front();
  if (is_physical) {
    reading.physical_offset = static_cast<std::int32_t>(*offset) * (call.text == "PREV" ? -1 : 1);
    if (is_call_of(argument, {"FIRST", "LAST"})) return read_navigation(argument, reading);
  } else {
    reading.logical_offset = *offset;
    reading.is_from_first = call.text == "FIRST";
    reading.is_final = call.semantics == Expression::Semantics::final;
  }
  reading.variables = position_of(argument).variables;
  return &argument;
}

Term MatchExpressions::aggregate(const Expression& call, Type wanted) {
  Reading reading = position_of(call);
  reading.is_final = call.semantics == Expression::Semantics::final;
  reading.name = reading_text(call, wanted);
  Expression plain = call;
  plain.semantics = Expression::Semantics::unspecified;
  remove_qualifiers(plain);

  const bool is_formula = std::ranges::any_of(call.operands, &reads_match);
  enclosing_ = Reading();
  AggregateCall parts =
      aggregate_call(plain, is_formula ? static_cast<Resolver&>(*this) : columns_, diagnostics_, wanted);
  enclosing_.reset();
  reading.kind = Reading::Kind::row_count;
  if (parts.argument) {
    reading.kind = is_formula ? Reading::Kind::formula_aggregate : Reading::Kind::aggregate;
    Term value = std::move(*parts.argument);
    if (is_call_of(call, {"MIN", "MAX"})) value = as_sort_key(std::move(value));
    if (parts.second)
      value = terms::applied("array", nodes::list(std::move(value), std::move(*parts.second)), {}, call.at);
    reading.function = (parts.second ? "sql.packed_" : "") + parts.function;
    reading.expression = add(with_explicit_null(std::move(value)), is_formula);
  }
  Term result = finish_aggregate(call, add_reading(std::move(reading), call, parts.type));
  if (!std::holds_alternative<vpl::NameExpression>(result.value.node)) reading_of_.erase(&call);
  return result;
}

Term MatchExpressions::match_function(const Expression& call) {
  if (call.operands.size() > (call.text == "MATCH_NUMBER" ? 0U : 1U))
    return reject(call, fmt::format("too many arguments of {}", call.text), fmt::format("write {}()", call.text));
  if (call.text == "MATCH_ROWTIME")
    return read_row(enclosing_.value_or(Reading()), match_.order_by.front().value, call, Type::timestamp);
  if (call.text == "MATCH_NUMBER")
    return add_reading({.kind = Reading::Kind::match_number, .name = "MATCH_NUMBER()"}, call, Type::number);
  Reading reading = position_of(call);
  reading.kind = Reading::Kind::classifier;
  reading.name = navigation_text(reading, "CLASSIFIER()");
  return add_reading(std::move(reading), call, {.kind = Type::Kind::string, .labels = &match_.variables});
}

Term MatchExpressions::read_row(Reading reading, const Expression& value, const Expression& source, Type wanted) {
  // The last row of the variable that is being defined is the current row, whatever the match is.
  if ((reading.variables & defined_) != 0 && !reading.is_from_first && reading.logical_offset == 0)
    reading.variables = rowpattern::all_variables;
  Expression plain = value;
  remove_qualifiers(plain);
  const Added added = add_row_expression(plain, wanted);
  reading.expression = added.index;
  reading.name = navigation_text(reading, reading_text(plain, wanted));
  return add_reading(std::move(reading), source, added.type);
}

/// In a condition, `PREV(x) + 1` becomes `PREV(x + 1)`, so that the sum is evaluated by column.
std::optional<Term> MatchExpressions::hoist_arithmetic(const Expression& operation, Type wanted) {
  using Kind = Expression::Kind;
  if (defined_ == 0 || enclosing_ || (operation.text != "+" && operation.text != "-" && operation.text != "*"))
    return std::nullopt;
  const Expression &left = operation.operands.front(), &right = operation.operands.back();
  const bool is_plain_navigation = is_navigation(left) && left.operands.size() == 1 && !left.is_distinct &&
                                   left.semantics == Expression::Semantics::unspecified;
  const Expression& column = is_plain_navigation ? left.operands.front() : left;
  if (column.kind != Kind::column || (right.kind != Kind::number && right.kind != Kind::interval)) return std::nullopt;
  Reading reading = position_of(column);
  if (is_plain_navigation) read_navigation(left, reading);
  Expression hoisted = operation;
  hoisted.operands.front() = column;
  return read_row(std::move(reading), hoisted, operation, wanted);
}

/// The row that the columns of an expression refer to.
rowpattern::Reading MatchExpressions::position_of(const Expression& expression) {
  if (enclosing_) return *enclosing_;
  const rowpattern::Variables variables = variables_of(expression);
  return {.variables = variables == 0 ? rowpattern::all_variables : variables};
}

/// Identifies the reading, and appears in warnings.
std::string MatchExpressions::navigation_text(const Reading& reading, std::string value) const {
  if (reading.variables != rowpattern::all_variables)
    value.insert(0, std::ranges::find(names_, reading.variables, &VariableNames::value_type::second)->first + ": ");
  if (reading.is_from_first || reading.is_final || reading.logical_offset > 0) {
    value = fmt::format("{}{}({}, {})", reading.is_final ? "FINAL " : "", reading.is_from_first ? "FIRST" : "LAST",
                        value, reading.logical_offset);
  }
  if (reading.physical_offset == 0) return value;
  return fmt::format("{}({}, {})", reading.physical_offset < 0 ? "PREV" : "NEXT", value,
                     std::abs(reading.physical_offset));
}

/// The variable or subset that all columns of an expression name; 0: it has no columns.
rowpattern::Variables MatchExpressions::variables_of(const Expression& expression) {
  const bool is_star = expression.kind == Expression::Kind::star;
  if (expression.kind == Expression::Kind::column) return qualifier_of(expression).value_or(rowpattern::all_variables);
  if (is_star || is_call_of(expression, {"CLASSIFIER"})) {
    if (expression.path.empty() && expression.operands.empty()) return 0;
    const Expression& named = is_star ? expression : expression.operands.front();
    const auto found = named.path.size() == 1 ? names_.find(named.path.front().canonical()) : names_.end();
    if (found != names_.end()) return found->second;
    reject(named, fmt::format("`{}` names no pattern variable", canonical_text(named)),
           "use a name from PATTERN or SUBSET");
    return 0;
  }
  rowpattern::Variables common = 0;
  for (const Expression& operand : expression.operands) {
    const rowpattern::Variables own = variables_of(operand);
    if (common == 0) common = own;
    if (own == 0 || own == common) continue;
    reject(operand, "the columns of one navigation or aggregate refer to different pattern variables",
           "qualify all of them with the same variable, or use a separate call for each variable");
  }
  return common;
}

std::optional<rowpattern::Variables> MatchExpressions::qualifier_of(const Expression& column) const {
  const auto found = column.path.size() > 1 ? names_.find(column.path.front().canonical()) : names_.end();
  return found == names_.end() ? std::nullopt : std::optional(found->second);
}

void MatchExpressions::remove_qualifiers(Expression& expression) const {
  if (expression.kind == Expression::Kind::star) expression.path.clear();
  else if (qualifier_of(expression)) expression.path.erase(expression.path.begin());
  for (Expression& operand : expression.operands) remove_qualifiers(operand);
}

bool MatchExpressions::reads_only_current_row(const Expression& expression) const {
  return (qualifier_of(expression).value_or(defined_) & defined_) != 0 &&
         std::ranges::all_of(expression.operands, [&](const Expression& each) { return reads_only_current_row(each); });
}

std::uint32_t MatchExpressions::add(vpl::Expression value, bool is_formula) {
  arguments_.push_back(nodes::argument(std::move(value)));
  clause_.is_formula.push_back(is_formula);
  return static_cast<std::uint32_t>(arguments_.size() - 1);
}

Term MatchExpressions::add_reading(Reading reading, const Expression& source, Type type) {
  if (reading.is_final && defined_ != 0)
    return reject(source, "FINAL is not allowed in DEFINE", "filter the matches with WHERE on a measure");
  const auto [entry, is_new] =
      reading_named_.try_emplace(reading.name, static_cast<std::uint32_t>(clause_.readings.size()));
  if (is_new) clause_.readings.push_back(std::move(reading));
  reading_of_[&source] = entry->second;
  return {.value = nodes::name(entry->first, source.at), .type = type};
}

Term MatchExpressions::reject(const Expression& expression, std::string message, std::string hint) {
  diagnostics_.error(code::invalid, expression.at, std::move(message)).help = std::move(hint);
  return {nodes::null(expression.at)};
}

}  // namespace varpulis::sql
