#include "formats/csv/csv_column.h"

#include <algorithm>

namespace varpulis::codec {

void CsvColumn::judge(const CsvTypeGuess& guess, const Table& table) {
  const CsvTypeGuess::NotedCell doubtful = guess.doubtful(), odd = guess.odd_cell();
  // `1.234` is what programs write for one and a bit. Only semicolons, or other numbers with commas, make it doubtful.
  const bool has_commas =
      table.shown == DecimalMark::comma || (table.shown == DecimalMark::open && table.delimiter == ';');
  const bool is_doubtful = doubtful.line != 0 && table.told == DecimalMark::open && (!guess.is_plain() || has_commas);
  type.mark = guess.mark();
  if (type.mark == DecimalMark::open) type.mark = table.told != DecimalMark::open ? table.told : table.shown;
  if (type.mark == DecimalMark::open && doubtful.line != 0)
    type.mark = has_commas && !guess.is_plain() ? DecimalMark::comma : DecimalMark::point;
  if (!is_given) type.type = guess.type(type.mark);
  const bool is_number = type.type == CsvType::integer || type.type == CsvType::real;
  if (is_number && is_doubtful) {
    noted = doubtful;
    remark = ambiguity(doubtful.text);
  } else if (!is_given && type.type == CsvType::text && odd.line != 0) {
    noted = odd;
    remark = fmt::format(
        "the value `{}` makes `{}` a string column: its values never equal a number, and their sum is null. Hint: set "
        "the type with --columns "
        "{}:float (or str), or in a declaration of event {}",
        excerpt(odd.text), name, name, table.event_type);
  }
  watch();
}

void CsvColumn::follow(const CsvSpellings::Outcome& outcome) {
  if (outcome.is_changed || outcome.doubtful.line != 0) {
    noted = outcome.doubtful;
    remark = ambiguity(outcome.doubtful.text);
    is_usual = outcome.is_usual;
  }
  watch();
}

std::string CsvColumn::ambiguity(const std::string& text) const {
  const auto value = [&text](char decimal) {
    const Number number = local_cell_number(text, decimal).value_or(Number());
    return number.is_integer ? fmt::format("{}", number.as_integer()) : fmt::format("{}", number.as_real());
  };
  const bool is_comma = type.mark == DecimalMark::comma;
  return fmt::format(
      "`{}` in column `{}` could mean {} or {}; assuming {}. Hint: specify --decimal comma or --decimal point", text,
      name, value('.'), value(','), value(is_comma ? ',' : '.'));
}

void CsvColumn::watch() {
  const bool is_open = type.type == CsvType::open;
  is_spare = is_spare && is_open;
  is_watched = is_open || noted.line != 0 || (type.type == CsvType::real && type.mark == DecimalMark::open) ||
               (type.amounts && !is_told);
}

void CsvColumn::append_context(std::string& context) const {
  context += {static_cast<char>(type.type), static_cast<char>(type.mark)};
  for (const bool flag : {is_spare, is_watched, is_told, noted.line != 0}) context += flag ? '1' : '0';
  if (type.amounts)
    context += fmt::format("{} {} {}", type.amounts->unit, type.amounts->is_real, type.amounts->may_be_code);
}

void CsvColumn::look_at(const CsvCell& cell, Faults& faults) {
  if (noted.line != 0) {
    const CsvTypeGuess::NotedCell first = std::exchange(noted, {});
    if (!is_usual) faults.misread(first.line, "column " + name, remark);
    else
      faults.tell("column " + name, fmt::format("{}, line {}: {}", faults.source(), first.line, remark),
                  Severity::note);
  }
  if (type.type == CsvType::open && begin_amounts(cell.text, type)) type.type = CsvType::text;
  tell_amounts(cell, faults);
  if (type.amounts) return watch();
  if (is_no_value(cell.text) || std::ranges::all_of(cell.text, is_digit)) {
    if (type.type != CsvType::open || is_no_value(cell.text)) return watch();
  }
  CsvTypeGuess guess(type.mark != DecimalMark::point);
  guess.add(cell, 1);
  if (type.mark == DecimalMark::open) type.mark = guess.mark();
  if (type.type == CsvType::open) type.type = guess.type(type.mark);
  watch();
}

void CsvColumn::tell_amounts(const CsvCell& cell, Faults& faults) {
  if (!type.amounts || is_no_value(cell.text) || is_told || !faults.wants("amounts " + name + type.amounts->unit))
    return;
  is_told = true;
  faults.tell("amounts " + name + type.amounts->unit,
              fmt::format("{}: {}", faults.source(), note_of_amounts(name, *type.amounts, excerpt(cell.text))),
              Severity::note);
}

void CsvColumn::report_unfit(const CsvCell& cell, std::uint64_t line, Faults& faults) const {
  static constexpr std::string_view topic = "cell";
  ++faults.counts.cells_unfit;
  if (!faults.wants(topic)) return;
  if (type.amounts) {
    return faults.misread(line, topic,
                          fmt::format("`{}` does not match the format of the earlier amounts in column `{}` and is "
                                      "read as a string. Hint: set the decimal "
                                      "separator with --decimal, and use one unit per column",
                                      excerpt(cell.text), name));
  }
  const bool is_doubtful =
      type.mark == DecimalMark::open && local_cell_number(cell.text, ',') && local_cell_number(cell.text, '.');
  faults.misread(
      line, topic,
      is_doubtful
          ? fmt::format("`{}` in column `{}` is an ambiguous number and is read as a string. Hint: specify --decimal "
                        "comma or --decimal point",
                        excerpt(cell.text), name)
          : fmt::format(
                "`{}` in column `{}` is not a valid {}. Hint: use --columns {}:str to read the column as strings",
                excerpt(cell.text), name, csv_type_name(type.type), name));
}

}  // namespace varpulis::codec
