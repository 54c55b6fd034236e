#pragma once
// The member `types` that accompanies fields in the API. JSON has times and durations as integers (append_json()).
#include <algorithm>

#include "base/json_writer.h"
#include "data/batch.h"
#include "data/sql_value.h"

namespace varpulis::data {

/// "time" or "duration", also for an array whose elements are all of that type or null. Empty: neither.
[[nodiscard]] inline std::string_view temporal_type(const Value& value) {
  if (value.kind() == Kind::timestamp) return "time";
  if (value.kind() == Kind::duration || (value.kind() == Kind::text && is_negative_interval(value))) return "duration";
  if (value.kind() != Kind::array) return {};
  std::string_view common;
  for (const Value& element : value.as_array()) {
    if (element.is_absent()) continue;
    const std::string_view type = temporal_type(element);
    if (type.empty() || (!common.empty() && type != common)) return {};
    common = type;
  }
  return common;
}

[[nodiscard]] inline bool may_be_temporal(const ColumnPtr& column) {
  return column->kind == ColumnKind::timestamp || column->kind == ColumnKind::duration ||
         column->kind == ColumnKind::dynamic;
}

/// False: no row has a temporal_type(). The cost does not depend on the number of rows.
[[nodiscard]] inline bool may_have_temporal_types(const Batch& batch) {
  return std::ranges::any_of(batch.columns, &may_be_temporal);
}

/// `{"since": "time"}`. Omits the internal fields of operators.
[[nodiscard]] inline JsonObject types_json(const Map& fields) {
  JsonObject types;
  for (const auto& [name, value] : fields.entries()) {
    if (const std::string_view type = temporal_type(value); !type.empty() && !name.starts_with('#'))
      types.set(name, type);
  }
  return types;
}

/// The same for a row of a batch. It reads no text columns.
[[nodiscard]] inline JsonObject types_json(const Batch& batch, std::size_t row) {
  Map candidates;
  batch.for_each_field(row, [&](std::size_t column) {
    if (may_be_temporal(batch.columns[column]))
      candidates.set(batch.schema->names()[column], batch.columns[column]->value(row));
  });
  return types_json(candidates);
}

/// Adds the member `types`, unless it would be empty.
inline void set_types(JsonObject& to, const Map& fields) {
  if (const JsonObject types = types_json(fields); !types.empty()) to.set("types", types);
}

}  // namespace varpulis::data
