#pragma once
// A row pattern as instructions for a backtracking search.
#include <optional>

#include "rowpattern/syntax.h"

namespace varpulis::rowpattern {

/// A set of pattern variables, as bits.
using Variables = std::uint64_t;
inline constexpr Variables all_variables = UINT64_MAX;
inline constexpr std::size_t variables_max = 64;
inline constexpr std::size_t instructions_max = 10'000;

[[nodiscard]] constexpr Variables only(std::size_t variable) { return Variables{1} << variable; }

struct Instruction {
  enum class Op : std::uint8_t {
    test,   // maps the next row to the variable `operand`
    split,  // continues at `operand` and, if that fails, at `alternative`
    jump,
    join,  // paths meet here: fails if the search has already passed the join `operand` in the same state
    partition_start,
    partition_end,
    accept,
  };
  Op op = Op::accept;
  bool is_excluded = false;
  std::uint32_t operand = 0, alternative = 0;
};

struct Program {
  std::vector<Instruction> instructions;
  std::uint32_t joins = 0;
  std::vector<std::uint32_t> rows_before;  // by variable: the least number of rows before it in a match
  Variables last_variables = 0;            // those that can end a match
  Variables first_variables = 0;           // those that can begin one
  Variables repeated = 0;                  // those that occur twice or under a quantifier above 1
  bool matches_empty = false;
  bool has_start_anchor = false;
  bool has_exclusion = false;
};

/// None: it needs more than `instructions_max`.
[[nodiscard]] std::optional<Program> compile(const Pattern& pattern);

}  // namespace varpulis::rowpattern
