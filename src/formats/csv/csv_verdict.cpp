#include "formats/csv/csv_verdict.h"

#include <algorithm>
#include <charconv>

#include "base/base64.h"

namespace varpulis::codec {
namespace {

// "csv2", numbers, the types as two letters for each column, and what stands for no value, with blanks between them. "csv1" lacks the last of
// the numbers. "csv3" is for inputs with amounts: behind the types it has a word for each column, `-` or a letter and the unit in Base64.
// For a table without header, or with row names, a word that says so precedes all this.
constexpr std::string_view no_header_word = "no-header ", row_names_word = "row-names ";
constexpr std::string_view magic = "csv2", magic_without_units = "csv1", magic_with_amounts = "csv3";
// In place of has_name_in_front. A log that was begun with 1 keeps the quoting of CSV, so that the same lines count as
// events.
constexpr unsigned verbatim_zeek = 2;
constexpr std::string_view amount_letters = "ifIF";  // ints or floats; capitals may be codes
constexpr std::string_view type_letters = "sifbto";  // in the order of CsvType
constexpr std::string_view mark_letters = "o.,";     // in the order of DecimalMark

std::string_view next_word(std::string_view& text) {
  const std::size_t end = std::min(text.find(' '), text.size());
  const std::string_view word = text.substr(0, end);
  text.remove_prefix(std::min(end + 1, text.size()));
  return word;
}

bool take_number(std::string_view& text, std::uint64_t& value) {
  const std::string_view word = next_word(text);
  const auto [end, error] = std::from_chars(word.data(), word.data() + word.size(), value);
  return error == std::errc() && end == word.data() + word.size();
}

std::string to_text(const std::optional<CsvColumnType::Amounts>& amounts) {
  if (!amounts) return "-";
  std::string word(1, amount_letters[(amounts->is_real ? 1U : 0U) + (amounts->may_be_code ? 2U : 0U)]);
  append_base64(word, amounts->unit);
  return word;
}

bool take_amounts(std::string_view& text, CsvColumnType& type) {
  const std::string_view word = next_word(text);
  if (word.empty() || word == "-") return !word.empty();
  const std::size_t letter = amount_letters.find(word.front());
  const std::optional<std::string> unit = from_base64(word.substr(1));
  if (letter == std::string_view::npos || !unit) return false;
  type.amounts = {.unit = *unit, .is_real = letter % 2 == 1, .may_be_code = letter >= 2};
  return true;
}

}  // namespace

std::string to_text(const CsvVerdict& verdict) {
  const CsvLayout& layout = verdict.layout;
  const bool has_amounts = std::ranges::any_of(verdict.types, [](const CsvColumnType& type) { return type.amounts.has_value(); });
  std::string text = fmt::format(
      "{} {} {} {} {:d} {:d} {:d} {:d} ", has_amounts ? magic_with_amounts : magic,
      static_cast<unsigned char>(layout.delimiter), layout.header_offset, layout.header_line, layout.has_comments,
      layout.is_verbatim ? verbatim_zeek : unsigned{layout.has_name_in_front}, verdict.knows_times, layout.has_units);
  for (const CsvColumnType& type : verdict.types) {
    text += type_letters[static_cast<std::size_t>(type.type)];
    text += mark_letters[static_cast<std::size_t>(type.mark)];
  }
  for (std::size_t i = 0; has_amounts && i < verdict.types.size(); ++i) text += ' ' + to_text(verdict.types[i].amounts);
  if (!layout.has_header) text.insert(0, no_header_word);
  else if (layout.has_row_names) text.insert(0, row_names_word);
  return text + ' ' + layout.no_value;
}

std::optional<CsvVerdict> csv_verdict(std::string_view text) {
  CsvVerdict verdict;
  verdict.layout.has_header = !text.starts_with(no_header_word);
  verdict.layout.has_row_names = text.starts_with(row_names_word);
  if (!verdict.layout.has_header || verdict.layout.has_row_names) next_word(text);
  const std::string_view version = next_word(text);
  if (version != magic && version != magic_without_units && version != magic_with_amounts) return std::nullopt;
  std::uint64_t delimiter = 0, has_comments = 0, has_name_in_front = 0, knows_times = 0, has_units = 0;
  if (!take_number(text, delimiter) || !take_number(text, verdict.layout.header_offset) ||
      !take_number(text, verdict.layout.header_line) || !take_number(text, has_comments) ||
      !take_number(text, has_name_in_front) || !take_number(text, knows_times) ||
      (version != magic_without_units && !take_number(text, has_units)))
    return std::nullopt;
  verdict.layout.delimiter = static_cast<char>(delimiter);
  verdict.layout.has_comments = has_comments != 0;
  verdict.layout.has_name_in_front = has_name_in_front != 0;
  verdict.layout.is_verbatim = has_name_in_front == verbatim_zeek;
  verdict.knows_times = knows_times != 0;
  verdict.layout.has_units = has_units != 0;
  const std::string_view types = next_word(text);
  for (std::size_t i = 0; i + 1 < types.size(); i += 2) {
    const std::size_t type = type_letters.find(types[i]), mark = mark_letters.find(types[i + 1]);
    if (type == std::string_view::npos || mark == std::string_view::npos) return std::nullopt;
    verdict.types.push_back({.type = static_cast<CsvType>(type), .mark = static_cast<DecimalMark>(mark)});
  }
  for (CsvColumnType& type : verdict.types) {
    if (version == magic_with_amounts && !take_amounts(text, type)) return std::nullopt;
  }
  verdict.layout.no_value = text;
  return verdict;
}

}  // namespace varpulis::codec
