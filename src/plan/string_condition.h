#pragma once
#include "expr/structure.h"

namespace varpulis::plan {

/// A built-in function or operator that compares a string with constant patterns.
struct StringCondition {
  enum class Match : std::uint8_t { whole, prefix, suffix, substring, all_substrings, wildcard, regex };
  Match match = Match::whole;
  bool accepts_scalars = false;  // as PrefilterFormula::Form::scalar_search
  bool is_negated = false;
  catalog::ExpressionPtr subject = nullptr;
  std::vector<std::string> patterns = {};  // not empty
};

[[nodiscard]] std::optional<StringCondition> string_condition(const expr::Structure& structure,
                                                              const catalog::Globals& globals);

/// The value of a literal or an immutable top-level name; otherwise null.
[[nodiscard]] const data::Value* fixed_value(const catalog::ExpressionPtr& expression, const catalog::Globals& globals);

}  // namespace varpulis::plan
