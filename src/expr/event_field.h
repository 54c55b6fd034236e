#pragma once
#include "expr/build.h"

namespace varpulis::expr {

/// The built-in `event_field(name, ...)`. It is a node of its own, because functions receive only their arguments.
[[nodiscard]] ExpressionPtr event_field(const std::vector<std::string>& names);
/// Its value for a row of the batch. Each of the names ends with a line feed.
[[nodiscard, gnu::cold]] data::Value event_field_value(std::string_view names, const data::Batch& batch,
                                                       std::size_t row);
/// Adds the fields that it can read.
void collect_event_fields(std::string_view names, catalog::FieldUse& use);

}  // namespace varpulis::expr
