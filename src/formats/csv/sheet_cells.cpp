#include "formats/csv/sheet_cells.h"

#include "data/typed_text.h"
#include "formats/csv/csv_format.h"
#include "formats/shared/types/durations.h"

namespace varpulis::codec {
namespace {

bool begins_like_number(std::string_view text) {
  return !text.empty() && (is_digit(text[0]) || text[0] == '-' || text[0] == '+' || text[0] == '.');
}

std::optional<Number> stored_number(const CsvCell& cell) {
  return !cell.is_quoted && begins_like_number(cell.text) ? loose_number(cell.text) : std::nullopt;
}

data::Value number_in_column(Number number, CsvType type) {
  if (!number.is_integer) return data::Value::real(number.as_real());
  if (type == CsvType::real) return data::Value::real(static_cast<double>(number.as_integer()));
  return data::Value::integer(number.as_integer());
}

/// A text cell among numbers keeps its spelling, so that `1.1` and `1.10` stay different keys.
data::Value text_among_numbers(std::string_view text, const CsvColumnType& type) {
  const std::optional<Number> number = cell_number(text, type.mark);
  if (!number || (type.type == CsvType::integer && text == std::to_string(number->as_integer()))) return {};
  return data::typed_text(text, number_in_column(*number, type.type));
}

}  // namespace

void append_sheet_text(std::string& out, std::string_view text) {
  if (text.find_first_of("\",\r\n") != std::string_view::npos) return append_csv_cell(out, text);
  text.remove_prefix(std::min(text.find_first_not_of(" \t"), text.size()));
  text = text.substr(0, text.find_last_not_of(" \t") + 1);
  const std::string_view quote = begins_like_number(text) ? "\"" : "";
  out.append(quote).append(text).append(quote);
}

void SheetSample::hide_numbers(std::vector<CsvCell>& cells) {
  for (std::size_t i = 0; i < types_.size(); ++i) {
    const std::optional<Number> number = stored_number(cells[i]);
    if (!number) continue;
    if (types_[i] != CsvType::real) types_[i] = number->is_integer ? CsvType::integer : CsvType::real;
    cells[i] = {.text = "1", .in_input = false};
  }
}

void SheetSample::settle(std::vector<CsvColumn>& columns) const {
  for (std::size_t i = 0; i < types_.size(); ++i) {
    CsvColumn& column = columns[i];
    if (column.is_given || types_[i] == CsvType::open) continue;
    if (column.type.type == CsvType::integer) column.type.type = types_[i];
    if (column.type.type == CsvType::text && !column.type.amounts)
      column.remark = fmt::format(
          "column `{0}` has both numbers and text. All are emitted as strings, and calculations use only the numbers. "
          "Hint: set the type with --columns {0}:float (or str)",
          column.name);
    column.watch();
  }
}

data::Value sheet_cell_value(const CsvCell& cell, const CsvColumn& column, const TimeZone* zone) {
  const CsvType type = column.type.type;
  const bool is_numeric = type == CsvType::integer || type == CsvType::real;
  if (cell.is_quoted)
    return is_numeric && !column.is_given ? text_among_numbers(cell.text, column.type) : data::Value();
  if (!is_numeric && (type != CsvType::text || column.is_given)) return {};
  if (const std::optional<Number> number = stored_number(cell))
    return is_numeric ? number_in_column(*number, type) : data::typed_text(cell.text, number_in_column(*number, type));
  const std::optional<EventTime> time = is_numeric ? std::nullopt : parse_time(cell.text);
  if (!time) return {};
  const bool is_local = zone != nullptr && !cell.text.ends_with('Z');
  return data::typed_text(cell.text, data::Value::timestamp(is_local ? zone->to_utc(*time) : *time));
}

data::Value sheet_time_span(const CsvCell& cell, const CsvColumn& column, bool is_elapsed_column) {
  if (cell.is_quoted || column.is_given) return {};
  if (const std::optional<Number> number = stored_number(cell)) {
    if (!is_elapsed_column) return {};
    const data::Value value = sheet_cell_value(cell, column, nullptr);
    return value.is_missing() ? number_in_column(*number, column.type.type) : value;
  }
  const data::Value text = data::Value::text(cell.text);
  return duration_of_cell(text).kind() == data::Kind::text ? data::Value() : text;
}

void report_elapsed_days(const CsvColumn& column, std::string_view event_type, Faults& faults) {
  const std::string topic = "elapsed " + column.name;
  if (column.is_given || !faults.wants(topic)) return;
  faults.tell(topic,
              fmt::format("{0}: the elapsed times in column `{1}` are read as numbers of days. Hint: to read them as "
                          "durations, declare `{1}: duration` in `event {2}`",
                          faults.source(), column.name, event_type),
              Severity::note);
}

}  // namespace varpulis::codec
