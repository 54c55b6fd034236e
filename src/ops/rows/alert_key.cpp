#include "ops/rows/alert_key.h"

#include <algorithm>

#include "catalog/key_fields.h"
#include "data/text.h"

namespace varpulis::ops {

AlertPartition::AlertPartition(const catalog::BoundExpression& key, std::string_view hidden_column)
    : text_(key.text()), hidden_column_(hidden_column), fields_(catalog::fields_of_key(key)) {}

std::optional<std::string> AlertPartition::key_of(const data::Rows& rows, std::size_t i) const {
  const auto value_of = [&](const std::string& name) {
    const std::size_t column = rows.batch->schema->find(name);
    return column < rows.batch->columns.size() ? rows.batch->columns[column]->value(rows.row(i)) : data::Value();
  };
  data::Array parts;
  for (const std::string& field : fields_) parts.push_back(value_of(field));
  if (!parts.empty() && std::ranges::none_of(parts, &data::Value::is_missing))
    return data::display(parts.size() == 1 ? parts.front() : data::Value::array(parts));
  const data::Value hidden = hidden_column_.empty() ? data::Value() : value_of(hidden_column_);
  return hidden.is_missing() ? std::nullopt : std::optional(data::display(hidden));
}

void AlertPartition::collect_fields(catalog::FieldUse& use) const {
  use.fields.insert(fields_.begin(), fields_.end());
  if (!hidden_column_.empty()) use.fields.insert(hidden_column_);
}

}  // namespace varpulis::ops
