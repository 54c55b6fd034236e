#include "formats/csv/csv_types.h"

#include <algorithm>

#include "data/amount.h"
#include "formats/csv/csv_amount.h"
#include "formats/shared/text/value_span.h"

namespace varpulis::codec {
namespace {

constexpr std::pair<std::string_view, CsvType> type_names[] = {{"str", CsvType::text},
                                                               {"int", CsvType::integer},
                                                               {"float", CsvType::real},
                                                               {"bool", CsvType::boolean},
                                                               {"timestamp", CsvType::timestamp}};

/// Writes a number with a point, and keeps how it stands in its cell.
void write_real(const CsvCell& cell, double value, data::ColumnBuilder& column, std::size_t row) {
  column.real(row, value);
  if (!column.keeps_number_texts() || !cell.in_input) return;
  const char* const begin = cell.text.data();
  const ValueSpan span{.begin = begin, .size = static_cast<std::uint32_t>(cell.text.size()), .shape = shape_of(begin, begin + cell.text.size())};
  if (span.shape == ValueSpan::Shape::decimal && is_worth_keeping(span, value)) column.written(begin, span.size);
}

std::optional<bool> boolean(std::string_view text) {
  if (text == "true" || text == "True" || text == "TRUE") return true;
  if (text == "false" || text == "False" || text == "FALSE") return false;
  return std::nullopt;
}

/// plain_cell_number(), mostly without a loop over the digits.
std::optional<Number> number_in(const CsvCell& cell) {
  if (cell.in_input) {
    const char* const begin = cell.text.data();
    const ValueSpan span{.begin = begin, .size = static_cast<std::uint32_t>(cell.text.size()), .shape = shape_of(begin, begin + cell.text.size())};
    if (span.shape == ValueSpan::Shape::integer || span.shape == ValueSpan::Shape::decimal) return number_of(span);
  }
  return plain_cell_number(cell.text);
}

}  // namespace

std::optional<Number> cell_number(std::string_view text, DecimalMark mark) {
  if (mark == DecimalMark::comma) return local_cell_number(text, ',');
  const auto plain = plain_cell_number(text);
  const auto by_point = plain ? plain : local_cell_number(text, '.');
  if (mark == DecimalMark::point) return by_point;
  const auto by_comma = local_cell_number(text, ',');
  if (!by_point || !by_comma) return by_point ? by_point : by_comma;
  return by_point->bits == by_comma->bits ? by_point : std::nullopt;
}

std::optional<CsvType> csv_type(std::string_view name) {
  for (const auto& [known, type] : type_names) {
    if (known == name) return type;
  }
  return std::nullopt;
}

std::string_view csv_type_name(CsvType type) {
  const auto* const found = std::ranges::find(type_names, type, &std::pair<std::string_view, CsvType>::second);
  return found == std::end(type_names) ? std::string_view() : found->first;
}

bool is_no_value(std::string_view text) {
  static constexpr std::string_view words[] = {"",    "NA",   "N/A", "n/a",  "null",   "NULL",
                                               "NaN", "nan", "-nan", "-", "\u2013", "\u2014"};
  return text.size() <= 4 && std::ranges::find(words, text) != std::end(words);
}

bool is_formula_error(std::string_view text) {
  if (text.starts_with("Err:")) return text.size() == 7 && std::ranges::all_of(text.substr(4), is_digit);
  // The names are translated (`#WERT!`, `#NV`), so only their form is tested.
  if (text.size() < 3 || text.front() != '#') return false;
  return text.back() == '!' || text.back() == '?' || text == "#N/A" || text == "#NV" ||
         text.find_first_not_of('#') == std::string_view::npos;
}

CsvTypeGuess::Kind CsvTypeGuess::kind_of(const CsvCell& cell, std::uint64_t line) {
  if (is_no_value(cell.text)) return Kind::none;
  if (boolean(cell.text)) return Kind::boolean;
  const auto plain = plain_cell_number(cell.text);
  if (const char first = cell.text.front(); !plain && first >= 'A' && first <= 'z') return Kind::text;
  const auto by_point = plain ? plain : local_cell_number(cell.text, '.');
  const auto by_comma = (by_point ? fits_comma_ : allows_comma_) ? local_cell_number(cell.text, ',') : std::nullopt;
  if (!by_point && !by_comma) return Kind::text;
  fits_point_ = fits_point_ && by_point;
  fits_comma_ = fits_comma_ && by_comma;
  if (!fits_point_ && !fits_comma_) return Kind::text;  // `71,5` and `71.5`
  is_plain_ = is_plain_ && plain;
  is_whole_by_point_ = is_whole_by_point_ && by_point && by_point->is_integer;
  is_whole_by_comma_ = is_whole_by_comma_ && by_comma && by_comma->is_integer;
  if (by_point && by_comma && by_point->bits != by_comma->bits && doubtful_.line == 0)
    doubtful_ = {.text = std::string(cell.text), .line = line};
  if (is_bare_exponent(cell.text)) {
    if (bare_exponents_++ == 0) bare_exponent_ = {.text = std::string(cell.text), .line = line};
  } else if (!(by_point ? by_point : by_comma)->is_integer) {
    has_plain_reals_ = true;
  }
  return Kind::number;
}

void CsvTypeGuess::add(const CsvCell& cell, std::uint64_t line) {
  const Kind found = kind_of(cell, line);
  if (found == Kind::none) return;
  ++(found == Kind::text ? texts_ : others_);
  numbers_ += found == Kind::number ? 1 : 0;
  if (kind_ == Kind::text) return;
  kind_ = kind_ == Kind::none || kind_ == found ? found : Kind::text;
  if (kind_ == Kind::text) odd_cell_ = {.text = std::string(cell.text), .line = line};
}

DecimalMark CsvTypeGuess::mark() const {
  if (fits_point_ && fits_comma_) return DecimalMark::open;
  return fits_comma_ ? DecimalMark::comma : DecimalMark::point;
}

CsvType CsvTypeGuess::type(DecimalMark mark) const {
  switch (kind_) {
    case Kind::none: return CsvType::open;
    case Kind::boolean: return CsvType::boolean;
    case Kind::text: return CsvType::text;
    case Kind::number: break;
  }
  if (has_names_like_numbers()) return CsvType::text;
  return (mark == DecimalMark::comma ? is_whole_by_comma_ : is_whole_by_point_) ? CsvType::integer : CsvType::real;
}

CsvTypeGuess::NotedCell CsvTypeGuess::odd_cell() const {
  if (has_names_like_numbers()) return bare_exponents_ * 2 <= others_ ? bare_exponent_ : NotedCell();
  return others_ > 0 && others_ >= texts_ ? odd_cell_ : NotedCell();
}

std::optional<EventTime> CsvCellWriter::time(const CsvCell& cell) { return time_reader_.read(cell.text); }

bool CsvCellWriter::write_text(const CsvCell& cell, data::ColumnBuilder& column, std::size_t row,
                               const std::shared_ptr<const void>& owner) {
  if (cell.in_input) {
    column.text_view(row, cell.text);
    if (cell.text.size() > data::TextView::inline_max) column.keep(owner);
  } else {
    column.text(row, cell.text);
  }
  return true;
}

bool CsvCellWriter::write(const CsvCell& cell, const CsvColumnType& type, data::ColumnBuilder& column, std::size_t row,
                          const std::shared_ptr<const void>& owner) {
  if (cell.is_null()) {
    column.null(row);
    return true;
  }
  if (type.type == CsvType::text) return type.amounts ? write_amount(cell, type, column, row, owner) : write_text(cell, column, row, owner);
  if (type.type == CsvType::boolean) {
    if (const auto value = boolean(cell.text)) return column.boolean(row, *value), true;
  }
  if (type.type == CsvType::timestamp) {
    // What the times of the rows leave open may be clear here.
    const auto value = time(cell);
    if (const auto any = value ? value : parse_any_time(cell.text)) return column.timestamp(row, *any), true;
  }
  if (type.mark != DecimalMark::comma) {
    if (const auto value = number_in(cell)) {
      if (value->is_integer) {
        if (type.type == CsvType::real) column.real(row, static_cast<double>(value->as_integer()));
        else column.integer(row, value->as_integer());
        return type.type == CsvType::real || type.type == CsvType::integer;
      }
      if (type.type == CsvType::real) return write_real(cell, value->as_real(), column, row), true;
    }
  }
  return write_odd(cell, type, column, row, owner);
}

bool CsvCellWriter::write_amount(const CsvCell& cell, const CsvColumnType& type, data::ColumnBuilder& column, std::size_t row,
                                 const std::shared_ptr<const void>& owner) {
  const CsvColumnType::Amounts& amounts = *type.amounts;
  data::Amount amount{.number = data::Value::null(), .unit = {}, .may_be_code = amounts.may_be_code};
  if (!is_no_value(cell.text)) {
    const std::optional<AmountCell> parts = amount_cell(cell.text);
    const std::optional<Number> number = parts && parts->unit == amounts.unit ? cell_number(parts->number, type.mark) : std::nullopt;
    if (!number) return write_text(cell, column, row, owner), false;
    amount.number = number->is_integer ? data::Value::integer(number->as_integer()) : data::Value::real(number->as_real());
    if (amounts.is_real) amount.number = data::Value::real(amount.number.as_double());
    amount.unit = amounts.unit;
  }
  column.value(row, data::Value::amount(cell.text, std::move(amount)));
  return true;
}

bool CsvCellWriter::write_odd(const CsvCell& cell, const CsvColumnType& type, data::ColumnBuilder& column, std::size_t row,
                              const std::shared_ptr<const void>& owner) {
  if (type.type == CsvType::open) return write_text(cell, column, row, owner);  // `NA`, of a type that is still open
  if (is_no_value(cell.text)) {
    column.null(row);
    return true;
  }
  if (const auto value = boolean(cell.text)) {
    column.boolean(row, *value);
    return type.type == CsvType::boolean;
  }
  const bool is_real = type.type == CsvType::real;
  std::optional<Number> value = cell_number(cell.text, type.mark);
  const bool is_long_integer = !value && cell.text.front() != '0' && std::ranges::all_of(cell.text, is_digit);
  if (is_real && is_long_integer) value = loose_number(cell.text);  // a name elsewhere
  if (value && (is_real || !is_bare_exponent(cell.text))) {
    if (value->is_integer && !is_real) column.integer(row, value->as_integer());
    else column.real(row, value->is_integer ? static_cast<double>(value->as_integer()) : value->as_real());
    return is_real || (type.type == CsvType::integer && value->is_integer);
  }
  if (type.amounts) return write_amount(cell, type, column, row, owner);
  write_text(cell, column, row, owner);
  return false;
}

}  // namespace varpulis::codec
