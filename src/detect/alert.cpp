#include "detect/alert.h"

#include "catalog/alert.h"
#include "data/text.h"
#include "detect/sigma_rules.h"

namespace varpulis::detect {

Alert make_alert(const data::Rows& rows, std::size_t i, std::string_view file, std::string raised) {
  catalog::AlertSeverity severity = catalog::AlertSeverity::of(rows, i);
  severity.argument = std::move(raised);
  const std::size_t row = rows.row(i);
  Alert alert{.time = rows.time(i),
              .rule = std::string(rows.type_of(i)),
              .severity = std::string(severity.text()),
              .type = rows.type_of(i),
              .file = file,
              .marks = rows.flags(i)};
  const std::pair<std::string_view, std::string*> texts[] = {
      {"rule", &alert.rule}, {"mitre", &alert.mitre}, {"summary", &alert.summary}};
  rows.batch->for_each_field(row, [&](std::size_t column) {
    const std::string_view name = rows.batch->schema->name(column);
    if (name == catalog::severity_field) return;
    data::Value value = rows.batch->columns[column]->value(row);
    if (value.is_absent() && is_yaml_path(file)) return;  // a Sigma rule emits the fields that the event lacks as null
    const auto* const text = std::ranges::find(texts, name, &std::pair<std::string_view, std::string*>::first);
    if (text == std::end(texts)) alert.fields.emplace_back(name, std::move(value));
    else if (!value.is_absent()) *text->second = data::display(value);
  });
  return alert;
}

}  // namespace varpulis::detect
