#include "formats/csv/csv_spellings.h"

#include <algorithm>

#include "formats/csv/csv_amount.h"

namespace varpulis::codec {
namespace {

/// One comma, no point, and other than three digits behind it.
bool shows_decimal_comma(std::string_view number) {
  const std::size_t comma = number.find(',');
  return comma != std::string_view::npos && number.find_first_of(".,", comma + 1) == std::string_view::npos &&
         number.find('.') == std::string_view::npos && number.size() - comma - 1 != 3;
}

bool has_numbers(const CsvTypeGuess& guess) {
  const CsvType type = guess.type(guess.mark());
  return type == CsvType::integer || type == CsvType::real;
}

}  // namespace

CsvSpellings::CsvSpellings(std::size_t columns, char delimiter, DecimalMark decimal)
    : columns_(columns), delimiter_(delimiter), decimal_(decimal) {}

void CsvSpellings::Column::add_amount(std::string_view text, std::uint64_t line) {
  const std::optional<AmountCell> cell = amount_cell(text);
  has_others = !cell || (unit && *unit != cell->unit);
  if (has_others) return;
  unit = cell->unit;
  has_signs = has_signs || !cell->is_plain;
  may_be_code = may_be_code || cell->may_be_code;
  shows_comma = shows_comma || shows_decimal_comma(cell->number);
  of_amounts.add({.text = cell->number}, line);
}

bool CsvSpellings::Column::has_amounts() const { return has_signs && !has_others && has_numbers(of_amounts); }

void CsvSpellings::add(std::span<const CsvCell> cells, std::uint64_t line) {
  const bool asks_for_commas = delimiter_ == ',' && decimal_ == DecimalMark::open;
  for (std::size_t i = 0; i < columns_.size(); ++i) {
    Column& column = columns_[i];
    if (is_no_value(cells[i].text)) continue;
    if (asks_for_commas && !column.with_commas.is_text()) column.with_commas.add(cells[i], line);
    if (!column.has_others) column.add_amount(cells[i].text, line);
  }
}

void CsvSpellings::finish(DecimalMark shown) {
  bool has_commas = false;
  for (const Column& column : columns_) {
    const CsvTypeGuess& guess = column.has_amounts() ? column.of_amounts : column.with_commas;
    if (!has_numbers(guess) || !guess.has_fractions()) continue;
    has_points_ = has_points_ || guess.mark() == DecimalMark::point;
    has_commas = has_commas || guess.mark() == DecimalMark::comma;
    has_quoted_commas_ =
        has_quoted_commas_ || (column.shows_comma && delimiter_ == ',' && decimal_ == DecimalMark::open);
  }
  // Where commas separate the cells, `shown` is the point for want of a choice.
  if (delimiter_ != ',' && shown != DecimalMark::open) shown_ = shown;
  else if (has_quoted_commas_) shown_ = DecimalMark::comma;
  else if (has_points_ != has_commas) shown_ = has_points_ ? DecimalMark::point : DecimalMark::comma;
}

CsvSpellings::Outcome CsvSpellings::settle(std::size_t column, bool is_given, CsvColumnType& type) const {
  const Column& own = columns_[column];
  const bool is_number = type.type == CsvType::integer || type.type == CsvType::real;
  if (is_given && !is_number) return {};
  if (own.has_amounts()) return settle_amounts(own, type);
  if (has_quoted_commas_ && type.type == CsvType::open) type.mark = DecimalMark::comma;
  return has_numbers(own.with_commas) ? settle_numbers(own.with_commas, is_given, type) : Outcome();
}

CsvSpellings::Outcome CsvSpellings::settle_numbers(const CsvTypeGuess& guess, bool is_given,
                                                   CsvColumnType& type) const {
  if (!has_quoted_commas_)
    return {.doubtful = guess.is_plain() ? CsvTypeGuess::NotedCell() : guess.doubtful(), .is_usual = true};
  // `1.234` is what programs write for one and a bit, and stays that beside other numbers with points.
  if (guess.mark() == DecimalMark::point || (guess.is_plain() && guess.has_fractions() && has_points_)) return {};
  type.mark = DecimalMark::comma;
  if (!is_given) type.type = guess.type(type.mark);
  return {.is_changed = true, .doubtful = guess.is_plain() ? guess.doubtful() : CsvTypeGuess::NotedCell()};
}

CsvSpellings::Outcome CsvSpellings::settle_amounts(const Column& column, CsvColumnType& type) const {
  const CsvTypeGuess& guess = column.of_amounts;
  Outcome outcome{.is_changed = true, .doubtful = {}, .is_usual = delimiter_ == ',' && !has_quoted_commas_};
  type.mark = guess.mark();
  if (type.mark == DecimalMark::open) type.mark = decimal_ != DecimalMark::open ? decimal_ : shown_;
  if (type.mark == DecimalMark::open && delimiter_ == ',') type.mark = DecimalMark::point;
  if (type.mark == DecimalMark::open && guess.doubtful().line != 0)
    type.mark = delimiter_ == ';' ? DecimalMark::comma : DecimalMark::point;
  const bool is_as_programs_write = guess.is_plain() && type.mark == DecimalMark::point;
  const bool is_settled = decimal_ != DecimalMark::open || (has_quoted_commas_ && !guess.is_plain());
  if (!is_as_programs_write && !is_settled) outcome.doubtful = guess.doubtful();
  const bool is_real = type.type == CsvType::real || guess.type(type.mark) == CsvType::real;
  type.amounts = {.unit = *column.unit, .is_real = is_real, .may_be_code = column.may_be_code};
  return outcome;
}

bool begin_amounts(std::string_view cell, CsvColumnType& type) {
  const std::optional<AmountCell> amount = amount_cell(cell);
  if (type.amounts || !amount || amount->is_plain) return false;
  CsvTypeGuess guess(type.mark != DecimalMark::point);
  guess.add({.text = amount->number}, 1);
  if (!has_numbers(guess)) return false;
  if (type.mark == DecimalMark::open) type.mark = guess.mark();
  const bool is_real = type.type == CsvType::real || guess.type(type.mark) == CsvType::real;
  type.amounts = {.unit = std::string(amount->unit), .is_real = is_real, .may_be_code = amount->may_be_code};
  return true;
}

std::string note_of_amounts(std::string_view column, const CsvColumnType::Amounts& amounts, std::string_view example) {
  const std::string how = amounts.unit.empty() ? "negative if in parentheses or followed by a minus sign"
                                               : fmt::format("ignoring `{}`", amounts.unit);
  return fmt::format(
      "column `{0}` contains amounts such as `{1}`. Calculations treat them as numbers, {2}. Use --columns {0}:str to "
      "always read them as strings",
      column, example, how);
}

}  // namespace varpulis::codec
