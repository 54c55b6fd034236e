#include "plan/string_condition.h"

#include <algorithm>

#include "data/text.h"

namespace varpulis::plan {
namespace {

struct StringFunction {
  std::string_view name;
  StringCondition::Match match;
  bool takes_list;
};

// engine/prefilter_test.cpp checks this table against the functions.
constexpr StringFunction string_functions[] = {
    {"contains", StringCondition::Match::substring, false},
    {"starts_with", StringCondition::Match::prefix, false},
    {"ends_with", StringCondition::Match::suffix, false},
    {"regex_match", StringCondition::Match::regex, false},
    {"equals_any", StringCondition::Match::whole, true},
    {"contains_any", StringCondition::Match::substring, true},
    {"contains_all", StringCondition::Match::all_substrings, true},
    {"starts_with_any", StringCondition::Match::prefix, true},
    {"ends_with_any", StringCondition::Match::suffix, true},
    {"wildcard_match", StringCondition::Match::wildcard, true},
    {"regex_match_any", StringCondition::Match::regex, true},
};

std::optional<StringCondition> with_patterns(StringCondition condition, const data::Value* given, bool takes_list) {
  if (given == nullptr) return std::nullopt;
  std::span<const data::Value> patterns(given, 1);
  if (takes_list && given->kind() == data::Kind::array) patterns = given->as_array();
  if (patterns.empty()) return std::nullopt;
  for (const data::Value& pattern : patterns) {
    const bool is_string = pattern.kind() == data::Kind::text && pattern.as_amount() == nullptr;
    if (!is_string && !(condition.accepts_scalars && pattern.is_number())) return std::nullopt;
    condition.patterns.push_back(data::display(pattern));
  }
  return condition;
}

}  // namespace

const data::Value* fixed_value(const catalog::ExpressionPtr& expression, const catalog::Globals& globals) {
  if (expression->constant() != nullptr || globals.entries.empty()) return expression->constant();
  const expr::Structure structure = expr::structure_of(expression);
  if (structure.form != expr::Structure::Form::variable) return nullptr;
  const catalog::Globals::Entry* const entry = globals.find(structure.name);
  return entry == nullptr || entry->is_mutable ? nullptr : &entry->value;
}

std::optional<StringCondition> string_condition(const expr::Structure& structure, const catalog::Globals& globals) {
  using Op = expr::BinaryOperator;
  if (structure.operands.size() != 2) return std::nullopt;
  const catalog::ExpressionPtr &left = structure.operands[0], &right = structure.operands[1];
  if (structure.form == expr::Structure::Form::call) {
    const auto* const known =
        std::ranges::find(string_functions, std::string_view(structure.name), &StringFunction::name);
    if (known == std::end(string_functions)) return std::nullopt;
    return with_patterns({.match = known->match, .accepts_scalars = known->takes_list, .subject = left},
                         fixed_value(right, globals), known->takes_list);
  }
  const bool is_membership = structure.is(Op::in) || structure.is(Op::not_in);
  if (!is_membership && !structure.is(Op::equal) && !structure.is(Op::not_equal)) return std::nullopt;
  const bool is_negated = structure.is(Op::not_in) || structure.is(Op::not_equal);
  if (const data::Value* const patterns = fixed_value(right, globals)) {
    if (is_membership && patterns->kind() != data::Kind::array) return std::nullopt;
    return with_patterns({.is_negated = is_negated, .subject = left}, patterns, is_membership);
  }
  const auto match = is_membership ? StringCondition::Match::substring : StringCondition::Match::whole;
  return with_patterns({.match = match, .is_negated = is_negated, .subject = right}, fixed_value(left, globals), false);
}

}  // namespace varpulis::plan
