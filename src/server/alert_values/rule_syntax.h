#pragma once
// One view of the expressions of VPL and of translated SQL.
#include <string_view>
#include <vector>

#include "vpl/ast.h"

namespace varpulis::server::alert_values {

using Expressions = std::vector<const vpl::Expression*>;

/// An operator or a call. Operators have their VPL spelling, and a list is `array`.
struct Operation {
  std::string_view name = {};  // empty: the expression is something else
  Expressions operands = {};
};
[[nodiscard]] Operation operation_of(const vpl::Expression& expression);

/// Without the calls that pass their operand on.
[[nodiscard]] const vpl::Expression& unwrapped(const vpl::Expression& expression);
/// Also without conversions to a float.
[[nodiscard]] const vpl::Expression& as_measure(const vpl::Expression& expression);

/// The names of `a` or `a.b.c`; empty for other expressions.
[[nodiscard]] std::vector<std::string_view> path_of(const vpl::Expression& expression);
/// Appends the outermost parts of the expression that are paths.
void add_paths(const vpl::Expression& expression, Expressions& to);
/// Appends the keys of its table lookups.
void add_lookup_keys(const vpl::Expression& expression, Expressions& to);
[[nodiscard]] bool reads_previous(const vpl::Expression& expression);

/// Null: the call has no argument of that name.
[[nodiscard]] const vpl::Expression* argument_of(const vpl::Call& call, std::string_view name);

}  // namespace varpulis::server::alert_values
