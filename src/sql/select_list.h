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
/// Appends the fields of Flow::updates, which a `.select` must keep.
void carry_updates(const Flow& flow, std::vector<vpl::Argument>& fields, SourceSpan at);
[[nodiscard]] Expression reference_to(const Column& column, const Flow& flow, SourceSpan at);

/// The keys of ORDER BY, with the selected expressions in place of their names and positions.
[[nodiscard]] std::vector<SortKey> expanded_sort_keys(const Query& query, const Flow& input,
                                                      const RowResolver& resolver, Diagnostics& diagnostics);
/// The same for QUALIFY.
[[nodiscard]] Expression with_aliases_expanded(Expression condition, const Query& query, const Flow& input,
                                               const RowResolver& resolver, Diagnostics& diagnostics);
[[nodiscard]] vpl::Expression sort_value(const Expression& key, Resolver& resolver, Diagnostics& diagnostics);
/// For `sql.sort` and `sql.rank`.
[[nodiscard]] std::vector<vpl::Argument> sort_arguments(std::span<const SortKey> keys, Resolver& resolver,
                                                        Diagnostics& diagnostics);
/// One value that is equal for the rows of a group or partition.
[[nodiscard]] vpl::Expression key_value(std::span<const Expression> parts, Resolver& resolver, Diagnostics& diagnostics,
                                        SourceSpan at);
/// The item that a number in GROUP BY or ORDER BY means, or else `key` itself.
[[nodiscard]] const Expression* by_position(const Expression& key, std::span<const NamedExpression> items,
                                            Diagnostics& diagnostics);

}  // namespace varpulis::sql
