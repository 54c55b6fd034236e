#pragma once
// Translates SQL expressions to VPL expressions that follow the rules of SQL.
#include <optional>

#include "base/diagnostic.h"
#include "sql/type.h"
#include "vpl/ast.h"

namespace varpulis::sql {

/// A translated expression. NULL is either null or no value.
struct Term {
  vpl::Expression value;
  Type type = Type::unknown;
};

/// Gives meaning to the parts of an expression that depend on its clause.
class Resolver {
 public:
  virtual ~Resolver() = default;
  /// Called for each subexpression, outermost first. Must resolve every column; none: an ordinary expression.
  /// If `wanted` is Type::timestamp, the time column resolves to the event time, which needs no parsing.
  [[nodiscard]] virtual std::optional<Term> resolve(const Expression& expression, Type wanted) = 0;
};

/// The result is a timestamp, a date or an interval if Type::timestamp is `wanted`. After an error, it is null.
[[nodiscard]] Term translate_term(const Expression& expression, Resolver& resolver, Diagnostics& diagnostics,
                                  Type wanted = Type::unknown);
/// True or false, where unknown is false. It has no value only after an evaluation error.
[[nodiscard]] vpl::Expression translate_condition(const Expression& expression, Resolver& resolver,
                                                  Diagnostics& diagnostics);
/// The value for an output column or a key: NULL is null. So is an error, which a catalog::Remark counts.
[[nodiscard]] vpl::Expression with_explicit_null(Term term);
/// The same value, with a warning at run time if it is a quoted number. For keys that are ordered across rows.
[[nodiscard]] Term as_sort_key(Term term);

struct AggregateCall {
  std::string function;               // an aggregate of the catalog
  std::optional<Term> argument = {};  // none for COUNT(*)
  /// The aggregate "sql.packed_" + `function` accepts an array of both arguments instead.
  std::optional<Term> second = {};
  Type type = Type::unknown;
};

[[nodiscard]] bool is_aggregate(const Expression& expression);
/// The parts of translate_aggregate().
[[nodiscard]] AggregateCall aggregate_call(const Expression& call, Resolver& rows, Diagnostics& diagnostics,
                                           Type wanted = Type::unknown);
/// The value of the call, from the result of its AggregateCall.
[[nodiscard]] Term finish_aggregate(const Expression& call, Term result);
/// An argument of `.aggregate` for a call for which is_aggregate(). `rows` resolves the arguments of the call.
[[nodiscard]] Term translate_aggregate(const Expression& call, Resolver& rows, Diagnostics& diagnostics,
                                       Type wanted = Type::unknown);

}  // namespace varpulis::sql
