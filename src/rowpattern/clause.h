#pragma once
// MATCH_RECOGNIZE after name resolution. Its expressions are stored beside it, and identified by their index.
//
// A *row expression* reads the columns of one input row. A *formula* reads only the names of readings.
#include <string>

#include "rowpattern/program.h"

namespace varpulis::rowpattern {

/// A value that a formula takes from a match: a navigation or an aggregate.
struct Reading {
  enum class Kind : std::uint8_t {
    value,        // of a row expression, at the row to which it navigates
    classifier,   // of that row
    start_value,  // of a row expression at the start row, even if the match is empty
    match_number,
    row_count,
    aggregate,          // of a row expression
    formula_aggregate,  // of a formula, which treats each row as the last one
  };

  Kind kind = Kind::value;
  std::string name = {};
  std::uint32_t expression = 0;
  std::string function = {};  // of an aggregate, in the catalog
  Variables variables = all_variables;
  bool is_final = false;
  bool is_from_first = false;
  std::uint32_t logical_offset = 0;  // among the rows of `variables`
  std::int32_t physical_offset = 0;  // then among all rows

  /// Whether it navigates from the current row, whatever the match is.
  [[nodiscard]] bool is_physical() const {
    return kind == Kind::value && variables == all_variables && !is_final && !is_from_first && logical_offset == 0;
  }
};

/// A formula that only compares two readings, and so needs no interpreter for numbers and times.
struct Comparison {
  std::uint32_t left = 0, right = 0;
  bool if_less = false, if_equal = false, if_greater = false;
};

struct Condition {
  std::uint32_t formula = 0;
  std::optional<Comparison> comparison;
};

/// A row can be mapped to a variable if all of these conditions hold.
struct Variable {
  std::string name;
  std::optional<std::uint32_t> filter = {};  // a row expression
  std::vector<Condition> conditions = {};
  std::string definition = {};  // the text of both
};

struct Measure {
  std::string name;
  std::uint32_t formula = 0;
};

/// A key of ORDER BY after the time.
struct TieBreaker {
  std::uint32_t expression = 0;
  bool is_descending = false;
  bool has_nulls_first = false;
};

struct Clause {
  std::string text;              // canonical; identifies the stored state
  std::vector<bool> is_formula;  // by expression
  std::vector<std::uint32_t> partition_by;
  std::vector<TieBreaker> tie_breakers;
  Program program;
  std::optional<std::uint64_t> within;  // ns
  std::vector<Variable> variables;
  std::vector<Reading> readings;  // with distinct names; some may be unused
  std::vector<Measure> measures;  // with one row per match, the partition columns come first
  RowsPerMatch rows = RowsPerMatch::one;
  Skip skip = Skip::past_last_row;
  Variables skip_target = 0;
};

}  // namespace varpulis::rowpattern
