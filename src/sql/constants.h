#pragma once
// Named constants: `SET name = literal;` and `$name`. They are replaced in the tokens, so they are valid wherever a
// literal is.
#include <vector>

#include "sql/expression_syntax.h"
#include "sql/lexer.h"

namespace varpulis::sql {

class TokenCursor;

struct Constant {
  Identifier name;
  /// A number, with its sign in `text`; a string; a boolean; or an interval. Of `DATE '...'`, only the string.
  Expression value;
  std::vector<SourceSpan> references = {};
};

struct ExpandedTokens {
  std::vector<Token> tokens;  // those of a value have the span of its reference
  std::vector<Constant> constants;
};

/// Takes all tokens of a cursor over `text`, and reports the first error to it.
[[nodiscard]] ExpandedTokens read_constants(TokenCursor& in, std::string_view text);

/// `'it''s'`
[[nodiscard]] std::string string_literal(std::string_view value);
/// `INTERVAL '90' SECOND`, in the largest unit that is exact.
[[nodiscard]] std::string interval_literal(std::uint64_t ns);

}  // namespace varpulis::sql
