#include "catalog/field_hint.h"

#include "base/similar_name.h"

namespace varpulis::catalog {

std::string field_hint(std::string_view missing, const data::Rows& rows) {
  if (rows.batch == nullptr) return {};
  const std::vector<std::string>& names = rows.batch->schema->names();
  const std::optional<std::string> meant = field_meant(missing, names);
  return meant ? "; " + did_you_mean(*meant) : std::string();
}

std::string with_field_hint(const NoValue& why, const data::Rows& rows) {
  static constexpr std::string_view before = "field `", behind = "` is missing";
  std::string_view name = why.text;
  if (why.cause != NoValueCause::missing_field || !name.starts_with(before) || !name.ends_with(behind)) return why.text;
  name = name.substr(before.size(), name.size() - before.size() - behind.size());
  std::string hint = field_hint(name, rows);
  // `r.temp`, where r is the event.
  const std::size_t dot = name.find('.');
  if (hint.empty() && dot != std::string_view::npos && rows.batch != nullptr &&
      rows.batch->find(name.substr(0, dot)) == nullptr) {
    hint = field_hint(name.substr(dot + 1), rows);
  }
  return why.text + hint;
}

}  // namespace varpulis::catalog
