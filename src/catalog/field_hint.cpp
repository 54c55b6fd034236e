#include "catalog/field_hint.h"

#include "base/hinted_message.h"
#include "base/similar_name.h"

namespace varpulis::catalog {
namespace {

std::string_view no_value_remedy(const NoValue& why) {
  if (why.cause == NoValueCause::missing_field)
    return "check the field name; if the field is optional, give it a default with `coalesce(field, default)`";
  if (why.is_expected)
    return "skip such events with an earlier `.where`, or supply a default with `coalesce(x, default)`";
  if (why.cause == NoValueCause::division_by_zero) return "test the divisor first, as in `if b != 0 then a / b else 0`";
  if (why.cause == NoValueCause::type_error)
    return "correct the input or convert the operand with `to_float(x)` or `to_string(x)`; `varpulis infer FILE` shows "
           "the types in the input";
  return "correct the expression or the input, or skip such events with an earlier `.where`";
}

}  // namespace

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

std::string hinted_cause(const NoValue& why) { return with_default_hint(why.text, no_value_remedy(why)); }

std::string no_value_warning(std::string_view subject, const NoValue& why, const data::Rows& rows) {
  const std::string suggested = with_field_hint(why, rows);
  return fmt::format("{} has no value: {}", subject, suggested == why.text ? hinted_cause(why) : suggested);
}

std::string non_boolean_warning(std::string_view condition, std::string_view found) {
  return fmt::format("condition `{}` must be true or false, found {}. Hint: write a comparison, such as `x > 0`",
                     condition, found);
}

}  // namespace varpulis::catalog
