#pragma once
#include <fmt/format.h>

#include "catalog/field_hint.h"
#include "catalog/operator.h"
#include "data/key_table.h"

namespace varpulis::ops {

/// The values of key expressions for some rows. A row without value is in a group of its own, which is no error; function calls that
/// were stopped are reported.
[[nodiscard]] std::vector<data::ColumnPtr> evaluate_keys(std::span<const catalog::ExpressionPtr> keys, const data::Rows& rows,
                                                         catalog::OperatorContext& context);

/// Warns, once for each event type, of rows whose partition has no key although `counts(i)`: a misspelt field would make one partition of all.
template <typename Counts>
void warn_of_missing_partition(const catalog::BoundExpression& partition, const data::Column& keys, const data::Rows& rows,
                               catalog::OperatorContext& context, Counts counts) {
  if (keys.all_present()) return;
  std::string_view warned;
  for (std::size_t i = 0; i < rows.size(); ++i) {
    if (!keys.is_missing(i) || !counts(i) || rows.type_of(i) == warned) continue;
    warned = rows.type_of(i);
    context.effects.warn_once(rows, i, fmt::format("partition of {}", warned),
                              fmt::format("`{}` has no value for an event of type `{}`: such events are a partition of their own{}", partition.text(), warned,
                                          catalog::field_hint(partition.text(), rows)));
    if (!rows.types) return;
  }
}

/// Writes and reads the values of one key.
void save_key(std::span<const data::Value> key, state::SnapshotWriter& to);
[[nodiscard]] Result<void> load_key(std::vector<data::Value>& key, state::SnapshotReader& from);

}  // namespace varpulis::ops
