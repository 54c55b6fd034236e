#pragma once
// Builders of terms, which the translations of operators, casts and aggregates share.
#include "sql/scalar.h"

namespace varpulis::sql::terms {

using Terms = std::vector<Term>;

[[nodiscard]] std::string lower_case(std::string text);

/// A call that sema/lower_sql.h binds.
[[nodiscard]] Term applied(std::string_view operation, Terms operands, Type type, SourceSpan at);
[[nodiscard]] Term wrapped(std::string_view operation, Term operand, Type type);
/// A string in lower case.
[[nodiscard]] Term word(std::string_view text, SourceSpan at);
[[nodiscard]] Term integer(std::int64_t value, SourceSpan at);
/// None unless it is a literal without sign and fraction that fits.
[[nodiscard]] std::optional<std::int64_t> natural_number(const Expression& literal);

[[nodiscard]] bool is_temporal(Type type);
[[nodiscard]] Term as_time(Term term);
[[nodiscard]] Term as_float(Term term);
/// A date or a decimal becomes its text. Other values know theirs at run time.
[[nodiscard]] Term as_text(Term term);
/// Removes the rounding error from the result of a calculation, if its type is a decimal of known scale.
[[nodiscard]] Term without_float_error(Term term);

/// `role` is a letter of Signature::parameters.
[[nodiscard]] Term argument(const Expression& value, char role, Resolver& resolver, Diagnostics& diagnostics,
                            Type wanted = Type::unknown);
/// A call of CAST or TRY_CAST.
[[nodiscard]] Term cast(const Expression& call, Resolver& resolver, Diagnostics& diagnostics);
/// Reports an error, and returns null.
[[nodiscard]] Term failed(Diagnostics& diagnostics, const char* code, SourceSpan at, std::string message,
                          std::string_view hint);

}  // namespace varpulis::sql::terms
