#include "sigma/formula.h"

#include <algorithm>

#include "base/split.h"

namespace varpulis::sigma {
namespace {

bool selects_identifier(std::string_view pattern, std::string_view name) {
  if (name.starts_with('_') && !pattern.starts_with('_')) return false;
  if (pattern == "them") return true;
  const std::size_t first = pattern.find('*');
  const std::size_t last = pattern.rfind('*');
  if (first == std::string_view::npos) return pattern == name;
  if (!name.starts_with(pattern.substr(0, first))) return false;
  name.remove_prefix(first);
  for (const std::string_view part : split_at(pattern.substr(first, last - first), '*')) {
    const std::size_t at = name.find(part);
    if (at == std::string_view::npos) return false;
    name.remove_prefix(at + part.size());
  }
  return name.ends_with(pattern.substr(last + 1));
}

class FormulaParser {
 public:
  FormulaParser(std::string_view text, const Strings& names, Budget& budget)
      : rest_(text), names_(names), budget_(budget) {
    next();
  }

  Result<Formula> whole() {
    Result<Formula> formula = chain(Logic::any, 0);
    if (formula && !token_.empty()) return unexpected_token();
    return formula;
  }

 private:
  /// Returns the current token and reads the next.
  std::string_view next() {
    rest_.remove_prefix(std::min(rest_.size(), rest_.find_first_not_of(" \t\n")));
    const std::string_view token = rest_.substr(0, std::max<std::size_t>(1, rest_.find_first_of(" \t\n()")));
    rest_.remove_prefix(token.size());
    return std::exchange(token_, token);
  }

  bool take(std::string_view word) { return token_ == word && !next().empty(); }

  Error unexpected_token() const {
    if (token_.empty()) return refusal("the condition is incomplete", "", "add the missing operand or parenthesis");
    return refusal("unexpected `{}` in the condition", token_, "combine identifiers with `and`, `or` and `not`");
  }

  Result<Formula> chain(Logic logic, std::size_t depth) {
    Formula formula{.logic = logic};
    do {
      VARPULIS_TRY(formula.operands.emplace_back(), logic == Logic::any ? chain(Logic::all, depth) : operand(depth));
    } while (take(logic == Logic::any ? "or" : "and"));
    return formula;
  }

  Result<Formula> quantified(std::string_view quantifier, std::string_view pattern) {
    if (quantifier != "1" && quantifier != "any" && quantifier != "all")
      return refusal("`{} of` is not a Sigma quantifier", quantifier, "write `1 of` or `all of`");
    Formula formula{.logic = quantifier == "all" ? Logic::all : Logic::any};
    for (std::size_t i = 0; i < names_.size(); ++i) {
      VARPULIS_CHECK(budget_.charge(pattern.size() + names_[i].size()));
      if (selects_identifier(pattern, names_[i])) formula.operands.push_back({.index = i});
    }
    if (formula.operands.empty())
      return refusal("`{}` in the condition matches no identifier", pattern, "check its spelling");
    return formula;
  }

  Result<Formula> operand(std::size_t depth) {
    if (depth > formula_depth_max)
      return refusal("the condition has more than {} levels of nesting", std::to_string(formula_depth_max),
                     "simplify it");
    if (take("not")) {
      Formula formula{.logic = Logic::negation};
      VARPULIS_TRY(formula.operands.emplace_back(), operand(depth + 1));
      return formula;
    }
    if (take("(")) {
      Result<Formula> formula = chain(Logic::any, depth + 1);
      if (formula && !take(")")) return unexpected_token();
      return formula;
    }
    if (token_.empty() || token_ == ")") return unexpected_token();
    const std::string_view word = next();
    if (take("of")) return quantified(word, next());
    VARPULIS_CHECK(budget_.charge(names_.size()));
    const auto found = std::ranges::find(names_, word);
    if (found == names_.end())
      return refusal("the condition uses the undefined identifier `{}`", word, "check its spelling");
    return Formula{.index = static_cast<std::size_t>(found - names_.begin())};
  }

  std::string_view rest_, token_;  // views of the caller's text
  const Strings& names_;
  Budget& budget_;
};

}  // namespace

Result<Formula> parse_formula(std::string_view text, const Strings& names, Budget& budget) {
  if (const std::size_t bar = text.find('|'); bar != std::string_view::npos)
    return refusal("the condition has the obsolete aggregation `{}`", text.substr(bar), "write a correlation rule");
  return FormulaParser(text, names, budget).whole();
}

}  // namespace varpulis::sigma
