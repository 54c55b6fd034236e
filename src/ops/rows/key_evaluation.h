#pragma once
#include <functional>

#include "catalog/operator.h"
#include "state/stored_keys.h"

namespace varpulis::ops {

/// The values of a key. Rows without one form a group of their own; in a list of keys, a missing part is null. Such rows are counted and
/// reported, because a misspelt field would put all rows into one group. `counts`, if given, selects the rows that need the key.
[[nodiscard]] data::ColumnPtr evaluate_key(const catalog::BoundExpression& key, const data::Rows& rows,
                                           catalog::OperatorContext& context,
                                           const std::function<bool(std::size_t)>& counts = nullptr);
[[nodiscard]] std::vector<data::ColumnPtr> evaluate_keys(std::span<const catalog::ExpressionPtr> keys, const data::Rows& rows,
                                                         catalog::OperatorContext& context);

}  // namespace varpulis::ops
