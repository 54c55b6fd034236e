#pragma once
// The condition language of rules, filters and pipelines: and, or, not, parentheses, `1 of` and `all of`.
#include <string_view>
#include <vector>

#include "sigma/refusal.h"
#include "sigma/yaml.h"

namespace varpulis::sigma {

inline constexpr std::size_t formula_depth_max = 20;

enum class Logic { leaf, all, any, negation };

struct Formula {
  Logic logic = Logic::leaf;
  std::size_t index = 0;  // of a leaf, in `names`
  std::vector<Formula> operands;
};

[[nodiscard]] Result<Formula> parse_formula(std::string_view text, const Strings& names, Budget& budget);

}  // namespace varpulis::sigma
