#include "formats/csv/csv_header.h"

#include <algorithm>
#include <vector>

#include "codec/utf8.h"
#include "codec/zone_name.h"
#include "formats/csv/csv_amount.h"
#include "formats/csv/csv_number.h"

namespace varpulis::codec {
namespace {

constexpr std::size_t header_sample_records = 100;

enum class CellKind : std::uint8_t { empty, text, boolean, integer, real, time, amount, address };

struct SampledCell {
  std::string text;
  CellKind kind = CellKind::empty;
  bool is_quoted = false;

  [[nodiscard]] bool is_value() const { return kind > CellKind::text; }
  [[nodiscard]] bool is_year() const {
    return kind == CellKind::integer && text.size() == 4 && text >= "1900" && text <= "2100";
  }
};
using SampledRecord = std::vector<SampledCell>;

CellKind kind_of_cell(std::string_view text) {
  static constexpr std::string_view booleans[] = {"true", "false", "True", "False", "TRUE", "FALSE"};
  if (is_no_value(text)) return CellKind::empty;
  if (std::ranges::find(booleans, text) != std::end(booleans)) return CellKind::boolean;
  if (std::ranges::all_of(text, is_digit)) return CellKind::integer;
  if (std::ranges::none_of(text, is_digit)) return CellKind::text;
  std::optional<Number> number = plain_cell_number(text);
  if (!number) number = local_cell_number(text, ',');
  if (!number) number = local_cell_number(text, '.');
  if (number && !is_bare_exponent(text)) return number->is_integer ? CellKind::integer : CellKind::real;
  const bool is_time =
      read_with_zone_name(text) || (text.find(':') <= 2 && read_with_zone_name("1970-01-01 " + std::string(text)));
  if (is_time) return CellKind::time;
  if (std::ranges::count(text, '.') == 3 && text.find_first_not_of("0123456789.") == std::string_view::npos)
    return CellKind::address;
  // `$5.50` and `45 %`; with a word, as in `12 Main`, it may be any text.
  const auto is_letter = [](char c) { return (c | 0x20) >= 'a' && (c | 0x20) <= 'z'; };
  const std::optional<AmountCell> amount = std::ranges::any_of(text, is_letter) ? std::nullopt : amount_cell(text);
  return amount && !amount->unit.empty() ? CellKind::amount : CellKind::text;
}

std::vector<SampledRecord> first_records(std::string_view text, char delimiter) {
  std::vector<SampledRecord> records;
  CsvSplitter splitter(delimiter);
  for (text = without_byte_order_mark(text); !text.empty() && records.size() < header_sample_records;) {
    bool is_open = false;
    const char* const end = csv_record_end(text.data(), text.data() + text.size(), delimiter, is_open);
    std::string_view record =
        text.substr(0, end == nullptr ? text.find('\n') : static_cast<std::size_t>(end - text.data()));
    text.remove_prefix(std::min(text.size(), record.size() + 1));
    while (!record.empty() && is_csv_blank(record.back()) && record.back() != delimiter) record.remove_suffix(1);
    if (record.empty() || !splitter.split(record) || std::ranges::all_of(splitter.cells(), &CsvCell::is_null)) continue;
    SampledRecord& cells = records.emplace_back();
    for (const CsvCell& cell : splitter.cells())
      cells.push_back({.text = std::string(cell.text), .kind = kind_of_cell(cell.text), .is_quoted = cell.is_quoted});
  }
  return records;
}

bool has_name_of(const SampledRecord& record, std::span<const std::string> names) {
  return std::ranges::any_of(
      record, [names](const SampledCell& cell) { return std::ranges::find(names, cell.text) != names.end(); });
}

/// What most cells of a column are, below the first record. Integers and reals are one kind, `real`.
struct ColumnBelow {
  CellKind kind = CellKind::empty;
  bool has_years = false;
};
ColumnBelow column_below(const std::vector<SampledRecord>& records, std::size_t column) {
  std::vector<CellKind> below;
  std::size_t years = 0;
  for (const SampledRecord& record : std::span(records).subspan(1)) {
    if (record.size() != records.front().size() || record[column].kind == CellKind::empty) continue;
    below.push_back(record[column].kind == CellKind::integer ? CellKind::real : record[column].kind);
    years += record[column].is_year() ? 1U : 0U;
  }
  for (const CellKind kind : {CellKind::boolean, CellKind::real, CellKind::time, CellKind::amount, CellKind::address}) {
    if (static_cast<std::size_t>(std::ranges::count(below, kind)) * 2 > below.size())
      return {.kind = kind, .has_years = years * 2 > below.size()};
  }
  return {.kind = below.empty() ? CellKind::empty : CellKind::text};
}

/// `0,1,2` as pandas writes it, or `name,1,2,3`.
bool has_numbered_columns(const SampledRecord& record) {
  const auto first = std::ranges::find(record, CellKind::integer, &SampledCell::kind);
  const std::optional<std::int64_t> start = first == record.end() ? std::nullopt : plain_integer(first->text);
  const std::ptrdiff_t count = record.end() - first;
  if (!start || !(*start == 0 ? count >= 2 : *start == 1 && count >= 3 && first != record.begin())) return false;
  std::int64_t expected = *start;
  return std::all_of(first, record.end(),
                     [&expected](const SampledCell& cell) { return plain_integer(cell.text) == expected++; });
}

enum class FirstRecord : std::uint8_t { header, data, unclear };

FirstRecord judge_first_record(const std::vector<SampledRecord>& records) {
  const SampledRecord& first = records.front();
  bool has_name = false, has_value = false, has_integer = false, has_only_years = true;
  for (std::size_t i = 0; i < first.size(); ++i) {
    const SampledCell& cell = first[i];
    const ColumnBelow below = column_below(records, i);
    if (below.kind == CellKind::empty) {
      // Nothing to compare with: no header has a fraction or a time of day.
      has_value |=
          cell.kind == CellKind::real || (cell.kind == CellKind::time && cell.text.find(':') != std::string::npos);
    } else if (cell.kind == CellKind::empty || below.kind == CellKind::text) {
      continue;
    } else if (cell.kind == CellKind::integer && below.kind == CellKind::real) {
      has_integer = true;
      has_only_years &= cell.is_year() && !below.has_years;
    } else if (cell.kind != below.kind) {
      has_name = true;
    } else if (cell.kind == CellKind::time) {
      return FirstRecord::data;  // outweighs a word such as `unavailable` among numbers
    } else {
      has_value = true;
    }
  }
  if (has_name) return FirstRecord::header;
  if (has_value) return FirstRecord::data;
  return has_integer && !has_only_years && !has_numbered_columns(first) ? FirstRecord::data : FirstRecord::unclear;
}

bool lacks_header(const std::vector<SampledRecord>& records, const CsvHeaderHints& hints) {
  const FirstRecord first = judge_first_record(records);
  if (hints.given_names.empty()) return first == FirstRecord::data && !has_name_of(records.front(), hints.names_read);
  const auto is_given = [&hints](const SampledCell& cell) {
    return std::ranges::find(hints.given_names, cell.text) != hints.given_names.end();
  };
  return first != FirstRecord::header && !std::ranges::all_of(records.front(), is_given);
}

bool has_row_name_column(const std::vector<SampledRecord>& records) {
  const std::size_t names = records.front().size();
  const std::span<const SampledRecord> rows = std::span(records).subspan(1);
  // Below a single name, an unquoted `71,5` is more likely a decimal comma.
  const auto is_longer = [names](const SampledRecord& row) {
    return row.size() == names + 1 && (names > 1 || row.front().is_quoted);
  };
  const auto ends_with_delimiter = [](const SampledRecord& row) { return row.back().text.empty(); };
  return std::ranges::all_of(rows, is_longer) && !std::ranges::all_of(rows, ends_with_delimiter);
}

bool has_equal_rows(const std::vector<SampledRecord>& records) {
  return !records.empty() && records.front().size() > 1 &&
         std::ranges::all_of(records,
                             [&records](const SampledRecord& row) { return row.size() == records.front().size(); });
}

bool is_single_column(const std::vector<SampledRecord>& records) {
  const auto is_one_word = [](const SampledRecord& row) {
    return row.size() == 1 && row.front().text.find(' ') == std::string::npos;
  };
  const auto words = static_cast<std::size_t>(std::ranges::count_if(records, is_one_word));
  return column_below(records, 0).kind > CellKind::text || (is_one_word(records.front()) && words * 2 > records.size());
}

}  // namespace

bool judge_csv_header(std::string_view sample, const CsvHeaderHints& hints, CsvLayout& layout) {
  if (layout.has_comments || layout.has_name_in_front) return true;
  const std::string_view rows = sample.substr(std::min<std::size_t>(layout.header_offset, sample.size()));
  const std::vector<SampledRecord> records = first_records(rows, layout.delimiter);
  if (records.empty()) return false;
  if (!hints.is_header_given) {
    // The delimiter was guessed from the first record. If that is data, its commas may be decimal marks.
    const bool may_be_other = !hints.is_delimiter_given && layout.delimiter == ',' &&
                              std::ranges::any_of(records.front(), &SampledCell::is_value);
    for (const char delimiter : std::string_view(may_be_other ? ";\t" : "")) {
      const std::vector<SampledRecord> others = first_records(rows, delimiter);
      if (!has_equal_rows(others) || judge_first_record(others) != FirstRecord::data || !lacks_header(others, hints))
        continue;
      layout.delimiter = delimiter;
      layout.has_header = false;
    }
    layout.has_header =
        layout.has_header &&
        (!lacks_header(records, hints) ||
         (has_row_name_column(records) && std::ranges::none_of(records.front(), &SampledCell::is_value)));
  }
  layout.has_units = layout.has_units && layout.has_header;
  layout.has_row_names = layout.has_header && has_row_name_column(records);
  const bool has_only_names =
      std::ranges::none_of(records.front(), &SampledCell::is_value) && hints.given_names.empty();
  return has_only_names && records.size() > 1 && !layout.has_row_names;
}

bool is_table(std::string_view sample, std::span<const std::string> names_read) {
  const CsvLayout layout = find_csv_layout(sample, '\0', 0);
  const std::vector<SampledRecord> records =
      first_records(sample.substr(std::min<std::size_t>(layout.header_offset, sample.size())), layout.delimiter);
  if (records.empty() || layout.has_comments || has_name_of(records.front(), names_read) ||
      has_row_name_column(records))
    return true;
  const std::size_t cells = records.front().size();
  if (cells == 1 || records.size() == 1) {
    const bool reads_lines = std::ranges::find(names_read, "line") != names_read.end();
    return !reads_lines && (cells > 1 || is_single_column(records));
  }
  // Trailing empty cells may be missing or added.
  const auto width = [](const SampledRecord& row) {
    return static_cast<std::size_t>(
        std::ranges::find_if(row.rbegin(), row.rend(), [](const SampledCell& cell) { return !cell.text.empty(); })
            .base() -
        row.begin());
  };
  std::size_t equal = 0, with_values = 0;
  for (const SampledRecord& row : records) {
    if (row.size() != cells && (row.size() < width(records.front()) || width(row) > cells || row.size() == 1)) continue;
    ++equal;
    with_values += std::ranges::any_of(row, &SampledCell::is_value) ? 1U : 0U;
  }
  return equal * 2 > records.size() + (with_values > 0 ? 0 : layout.lines_passed);
}

}  // namespace varpulis::codec
