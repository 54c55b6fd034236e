#include "ops/rows/passed_over.h"

#include <algorithm>

#include "catalog/field_path.h"
#include "catalog/notice.h"
#include "catalog/sql_remarks.h"
#include "data/amount.h"
#include "data/quantity.h"
#include "ops/rows/misnamed_field.h"

namespace varpulis::ops {
namespace {

using data::Quantity;

std::string example_of(std::string_view text) {
  std::size_t size = std::min<std::size_t>(text.size(), 40);
  while (size > 0 && size < text.size() && (static_cast<unsigned char>(text[size]) & 0xc0U) == 0x80U)
    --size;  // whole characters
  std::string example(text.substr(0, size));
  std::ranges::replace_if(example, [](char c) { return static_cast<unsigned char>(c) < ' '; }, ' ');
  return size < text.size() ? example + "..." : example;
}

std::string remedy(std::string_view argument, std::string_view text) {
  if (catalog::spells_number(text)) {
    const bool is_field = argument.find_first_of(" ([.") == std::string_view::npos;
    return is_field ? fmt::format("declare `{0}: float`, or write `float({0})`", argument)
                    : fmt::format("write `float({})`", argument);
  }
  return fmt::format("convert them to numbers, as in `float(replace({}, \"$\", \"\"))`, or filter out such events",
                     argument);
}

std::string of_both_kinds(std::string_view argument) {
  return fmt::format(
      "`{}` mixes numbers and durations; an aggregate uses only the values of the type that came first. Hint: convert "
      "the numbers to durations, "
      "as in `x * 1s`",
      argument);
}

/// A path as a program may write it.
std::string written(std::string_view path) {
  std::string text(path);
  std::ranges::replace_if(text, [](char c) { return static_cast<unsigned char>(c) < ' '; }, '.');
  return text;
}

void warn_of_skipped_kind(std::string_view argument, data::Kind kind, const data::Rows& rows, std::size_t i,
                          catalog::Effects& effects) {
  const std::string hint =
      kind == data::Kind::boolean
          ? fmt::format("count the true values with `count_if(...)`, or write `if {} then 1 else 0`", argument)
      : kind == data::Kind::timestamp
          ? "use `min` or `max`, or aggregate the difference of two times"
          : fmt::format("aggregate one of their elements, or a number such as `len({})`", argument);
  effects.warn_once(rows, i, fmt::format("aggregate of no numbers: {}", argument),
                    fmt::format("a numeric aggregate skips the values of `{}` that have the type {}. Hint: {}",
                                argument, data::name(kind), hint));
}

void warn_of_quoted_numbers(const catalog::BoundExpression& argument, const data::Column& column,
                            const data::Rows& rows, catalog::Effects& effects) {
  const bool is_text = column.kind == data::ColumnKind::text;
  if (!is_text && column.kind != data::ColumnKind::dynamic) return;
  for (std::size_t i = 0; i < column.rows; ++i) {
    if (!is_text && (column.values[i].kind() != data::Kind::text || column.values[i].as_amount() != nullptr)) continue;
    const std::string_view text = is_text ? column.texts[i].view() : column.values[i].as_text();
    if (!catalog::sql_remark::is_quoted_number(text)) continue;
    if (const std::string subject = argument.text(); !catalog::sql_remark::is_cast(subject))
      effects.warn_once(rows, i, "quoted numbers: " + subject,
                        catalog::sql_remark::quoted_number_warning(subject, text));
    return;
  }
}

}  // namespace

void warn_of_text(std::string_view argument, std::string_view text, const data::Rows& rows, std::size_t i,
                  catalog::Effects& effects) {
  effects.warn_once(rows, i, fmt::format("aggregate of texts: {}", argument),
                    fmt::format("`{}` contains strings such as `{}`, which a numeric aggregate skips; the result is "
                                "null if all values are strings. Hint: {}",
                                argument, example_of(text), remedy(argument, text)));
}

void report_skipped(std::string_view argument, const data::Column& column, bool skips_times, const data::Rows& rows,
                    catalog::Effects& effects) {
  const bool is_dynamic = column.kind == data::ColumnKind::dynamic;
  if (column.kind == data::ColumnKind::number || column.kind == data::ColumnKind::duration) return;
  if (column.kind == data::ColumnKind::timestamp && !skips_times) return;
  std::uint64_t texts = 0;
  std::uint64_t others = 0;
  for (std::size_t i = 0; i < column.rows; ++i) {
    if (column.is_absent(i)) continue;
    const data::Kind kind = is_dynamic                              ? data::for_calculation(column.values[i]).kind()
                            : column.kind == data::ColumnKind::text ? data::Kind::text
                                                                    : column.value(i).kind();
    if (kind == data::Kind::text && texts++ == 0) warn_of_text(argument, column.value(i).as_text(), rows, i, effects);
    const bool is_other = kind == data::Kind::boolean || kind == data::Kind::array || kind == data::Kind::map ||
                          (kind == data::Kind::timestamp && skips_times);
    if (is_other && others++ == 0) warn_of_skipped_kind(argument, kind, rows, i, effects);
  }
  if (texts + others > 0) effects.count(catalog::Counter::type_error, texts + others);
}

void warn_of_kinds(std::string_view argument, const data::Rows& rows, std::size_t i, catalog::Effects& effects) {
  effects.warn_once(rows, i, fmt::format("aggregate of two kinds: {}", argument), of_both_kinds(argument));
}

void warn_of_counted_null(std::string_view call, const data::Rows& rows, std::size_t i, catalog::Effects& effects) {
  effects.warn_once(rows, i, fmt::format("counted null: {}", call),
                    fmt::format("`{0})` counted null as a value, which SQL does not. Hint: write `{0}, nulls: skip)`, "
                                "or `nulls: count` to keep this result",
                                call));
}

void report_counted_null(const catalog::BoundAggregate& call, const data::Column& column, const data::Rows& rows,
                         catalog::Effects& effects) {
  if (call.descriptor->name == "sql.min" || call.descriptor->name == "sql.max")
    warn_of_quoted_numbers(*call.arguments[0], column, rows, effects);
  if (call.descriptor->warns_of_null == nullptr || column.no_nulls() || !call.descriptor->warns_of_null(call.constants))
    return;
  for (std::size_t i = 0; i < column.rows; ++i) {
    if (column.is_null(i))
      return warn_of_counted_null(fmt::format("{}({}", call.descriptor->name, call.arguments[0]->text()), rows, i,
                                  effects);
  }
}

void report_of_steps(std::string_view path, std::span<const std::uint64_t> items, std::uint64_t steps,
                     const data::Rows& rows, catalog::Effects& effects) {
  const std::string_view field = catalog::FieldPath::field(path);
  const data::Column* const column = rows.batch->find(field);
  if (column == nullptr) {
    if (std::ranges::any_of(items, [steps](std::uint64_t item) { return (item & steps) != 0; })) warn_if_misnamed(field, rows, effects);
    return;
  }
  const bool has_one_kind = column->kind != data::ColumnKind::text && column->kind != data::ColumnKind::dynamic;
  std::uint64_t texts = 0;
  std::uint64_t booleans = 0;
  std::array<bool, 2> is_seen{};  // a number, a duration
  for (std::size_t i = 0; i < items.size(); ++i) {
    if ((items[i] & steps) == 0) continue;
    data::Value value = column->value(rows.row(i));
    if (field.size() != path.size()) value = catalog::FieldPath::follow(value, path);
    const Quantity kind = data::quantity_of(value);
    if (kind == Quantity::text && texts++ == 0) warn_of_text(written(path), value.as_text(), rows, i, effects);
    if (data::for_calculation(value).kind() == data::Kind::boolean && booleans++ == 0)
      warn_of_skipped_kind(written(path), data::Kind::boolean, rows, i, effects);
    if (kind != Quantity::number && kind != Quantity::duration) continue;
    const unsigned which = kind == Quantity::duration ? 1 : 0;
    if (std::exchange(is_seen[which], true)) continue;
    const std::string argument = written(path);
    effects.warn_of_both(rows, i, "steps of two kinds: " + argument, which, of_both_kinds(argument));
    if (has_one_kind) break;
  }
  if (texts + booleans > 0) effects.count(catalog::Counter::type_error, texts + booleans);
}

}  // namespace varpulis::ops
