#pragma once
#include <string>
#include <vector>

#include "catalog/operator.h"

namespace varpulis::catalog {

/// The fields whose values a key is made of: one of a bare field, several of a list of them, `[a, b]`; none where it computes something.
[[nodiscard]] std::vector<std::string> fields_of_key(const BoundExpression& key);

/// Precedes `alias.field` in OperatorSpec::carried(). Only the join or pattern that defines the alias resolves it.
inline constexpr char qualified_mark = '.';

/// As field_named_by(), but also accepts `alias.field`, which it marks.
[[nodiscard]] std::string traceable_field(const BoundExpression& expression);

/// The parts as one array in each row, with null for a missing part: `[missing, 1]` and `[1, missing]` are two keys.
[[nodiscard]] data::ColumnPtr composite_keys(const std::vector<data::ColumnPtr>& parts, std::size_t rows);

}  // namespace varpulis::catalog
