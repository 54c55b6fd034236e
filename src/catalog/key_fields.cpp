#include "catalog/key_fields.h"

#include "data/column_builder.h"

namespace varpulis::catalog {

std::vector<std::string> fields_of_key(const BoundExpression& key) {
  if (std::string field = field_named_by(key); !field.empty()) return {std::move(field)};
  FieldUse use;
  key.collect_fields(use);
  std::string text = key.text();
  if (use.everything || !text.starts_with('[') || !text.ends_with(']')) return {};
  static constexpr std::string_view comma = ", ";
  text = text.substr(1, text.size() - 2) + std::string(comma);
  std::vector<std::string> fields;
  for (std::size_t begin = 0, end = 0; (end = text.find(comma, begin)) != std::string::npos; begin = end + comma.size()) {
    fields.push_back(text.substr(begin, end - begin));
    if (!use.fields.contains(fields.back())) return {};
  }
  return fields;
}

std::string traceable_field(const BoundExpression& expression) {
  if (std::string field = field_named_by(expression); !field.empty()) return field;
  FieldUse use;
  expression.collect_fields(use);
  const std::string text = expression.text();
  return !use.everything && text.find('.') != std::string::npos && use.fields.contains(text) ? qualified_mark + text
                                                                                             : std::string();
}

data::ColumnPtr composite_keys(const std::vector<data::ColumnPtr>& parts, std::size_t rows) {
  data::ColumnBuilder lists;
  for (std::size_t i = 0; i < rows; ++i) {
    data::Array values;
    values.reserve(parts.size());
    for (const data::ColumnPtr& part : parts)
      values.push_back(part->is_missing(i) ? data::Value::null() : part->value(i));
    lists.value(i, data::Value::array(std::move(values)));
  }
  return lists.finish(rows);
}

}  // namespace varpulis::catalog
