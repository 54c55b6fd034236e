#pragma once
// The syntax tree of SQL expressions.
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/source_span.h"

namespace varpulis::sql {

[[nodiscard]] std::string ascii_upper(std::string_view text);
[[nodiscard]] bool is_among(std::string_view word, std::initializer_list<std::string_view> words);

struct Identifier {
  std::string text;  // as written, without quotes
  SourceSpan at = {};
  bool is_quoted = false;

  /// In upper case unless it is quoted.
  [[nodiscard]] std::string canonical() const;
  /// Whether this reference matches the name of a column or table. Case matters only if it is quoted.
  [[nodiscard]] bool refers_to(std::string_view name) const;
};

struct Over;

struct Expression {
  enum class Kind : std::uint8_t {
    null,
    boolean,   // `text` is TRUE or FALSE
    number,    // `text` as written, without a sign
    string,    // `text` is the value
    interval,  // `amount` is signed; `text` is its unit, NANOSECOND or MONTH
    column,    // `path` is `a`, `t.a` or `t.a.b`
    star,      // `path` is the qualifier, if any
    /// `text` is + - * / % || = <> < <= > >= AND OR NOT NEGATE, IS NULL, IS TRUE, IS FALSE, IS DISTINCT FROM,
    /// IN (value, items...), BETWEEN (value, low, high), LIKE or ILIKE (value, pattern[, escape]), ARRAY (items...),
    /// SUBSCRIPT, CASE (when, then, ..., else) or SIMPLE CASE (value, when, then, ..., else). Negated forms are
    /// wrapped in NOT, a missing ELSE is null, and AND and OR have two or more operands.
    operation,
    /// `text` is the name in upper case. Keywords become string arguments in upper case: CAST(x, 'DECIMAL', 9, 2), also
    /// for typed literals and `::`; EXTRACT('HOUR', x); TIMESTAMPDIFF('SECOND', a, b); FLOOR(x, 'HOUR'). Other special
    /// syntax becomes SUBSTRING(s, from[, length]), STRPOS(s, part), or TRIM, LTRIM or RTRIM(s[, characters]).
    /// `SUM(x) FILTER (WHERE p)` becomes `SUM(CASE WHEN p THEN x END)`.
    call,
  };
  enum class Semantics : std::uint8_t { unspecified, running, final };

  Kind kind = Kind::null;
  SourceSpan at = {};
  std::string text = {};
  std::vector<Expression> operands = {};
  std::vector<Identifier> path = {};
  std::int64_t amount = 0;
  bool is_distinct = false;                      // of a call
  Semantics semantics = Semantics::unspecified;  // of a call
  std::shared_ptr<const Over> over = nullptr;    // of a call
};

/// Equal for expressions that differ only in layout and in the case of keywords and unquoted names.
[[nodiscard]] std::string canonical_text(const Expression& expression);

struct SortKey {
  Expression value;
  bool is_descending = false;
  bool has_nulls_first = false;
};

struct Over {
  SourceSpan at = {};
  Identifier base = {};  // a window of the WINDOW clause, until the parser has merged it
  std::vector<Expression> partition_by = {};
  std::vector<SortKey> order_by = {};
  bool has_frame = false;
  bool counts_rows = false;                  // ROWS, not RANGE
  std::optional<Expression> preceding = {};  // none: UNBOUNDED
  bool reaches_end = false;                  // UNBOUNDED FOLLOWING, not CURRENT ROW
  bool ignores_nulls = false;
};

/// Equal for clauses with the same partitions, order and frame.
[[nodiscard]] std::string window_text(const Over& over);

/// Calls `visit` for the expression and, where that returns true, for its operands and the keys of its OVER clause.
template <typename Visit>
void walk(const Expression& expression, const Visit& visit) {
  if (!visit(expression)) return;
  for (const Expression& operand : expression.operands) walk(operand, visit);
  if (!expression.over) return;
  for (const Expression& key : expression.over->partition_by) walk(key, visit);
  for (const SortKey& key : expression.over->order_by) walk(key.value, visit);
}

/// The first call with an OVER clause; null if there is none.
[[nodiscard]] const Expression* first_over(const Expression& expression);
/// The operands of nested ANDs.
[[nodiscard]] std::vector<Expression> conjuncts_of(const std::optional<Expression>& condition);

// Builders. An operation is at the place of its first operand.
[[nodiscard]] Expression column_named(std::string name, SourceSpan at);
[[nodiscard]] Expression number_literal(std::int64_t value, SourceSpan at);
[[nodiscard]] Expression operation_of(std::string op, std::vector<Expression> operands);
/// None without conditions.
[[nodiscard]] std::optional<Expression> conjunction_of(std::vector<Expression> conditions);

}  // namespace varpulis::sql
