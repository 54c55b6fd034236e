#pragma once
// The functions, aggregates and CAST types that SQL may name.
#include "sql/scalar.h"

namespace varpulis::sql {

struct Signature {
  std::string_view names;   // in upper case, separated by spaces
  std::string_view target;  // see sema/lower_sql.h; empty: the name in lower case
  /// A letter for each: `x` any value, `n` number or interval, `f` converted to a float, `s` shown as text, `b` boolean,
  /// `t` time, `l` time that may have AT TIME ZONE, `u` unit of time, `q` quantile, `v` gives the result its type, `c` is
  /// also compared. Upper case is optional; `+` repeats the last one.
  std::string_view parameters;
  Type result = Type::unknown;
  std::string_view unit = {};  // an implied first argument; `*` is the name of the function

  /// In lower case.
  [[nodiscard]] char parameter(std::size_t index) const;
};

struct CastType {
  std::string_view names;
  std::string_view target;
  Type result = Type::number;
  std::int64_t bits = 0;  // of an integer
};

// Null if there is none.
[[nodiscard]] const Signature* find_function(const Expression& call);
[[nodiscard]] const Signature* find_aggregate(std::string_view name);
[[nodiscard]] const CastType* find_cast_type(std::string_view name);

/// False after it reports a wrong number of arguments, or a unit that is no literal.
[[nodiscard]] bool check_arguments(const Signature& signature, const Expression& call, Diagnostics& diagnostics);
/// Reports why a call is no scalar function.
void reject_function(const Expression& call, Diagnostics& diagnostics);

}  // namespace varpulis::sql
