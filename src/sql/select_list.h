#pragma once
// The SELECT list, and the ORDER BY that refers to it.
#include <span>

#include "sql/flow.h"
#include "sql/query_syntax.h"

namespace varpulis::sql {

struct TranslatedSelect {
  std::optional<vpl::Call> call;  // none: the rows pass unchanged
  Relation output;
};

/// `resolver` resolves the columns of `input`, or of its groups.
[[nodiscard]] TranslatedSelect translate_select(const Query& query, const Flow& input, RowResolver& resolver,
                                                Diagnostics& diagnostics);
/// The sort for ORDER BY and LIMIT. It precedes the SELECT list, because its keys need not be selected.
[[nodiscard]] vpl::Call translate_sort(const Query& query, const Flow& input, RowResolver& resolver,
                                       Diagnostics& diagnostics);
/// The item that a number in GROUP BY or ORDER BY means, or else `key` itself.
[[nodiscard]] const Expression* by_position(const Expression& key, std::span<const NamedExpression> items,
                                            Diagnostics& diagnostics);

}  // namespace varpulis::sql
