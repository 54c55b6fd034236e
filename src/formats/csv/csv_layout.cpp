#include "formats/csv/csv_layout.h"

#include <algorithm>
#include <optional>

#include "codec/utf8.h"
#include "formats/csv/csv_number.h"
#include "formats/csv/zeek_values.h"

namespace varpulis::codec {
namespace {

constexpr std::string_view delimiters = ",;\t|";
constexpr std::size_t rows_looked_at_max = 100;

struct Row {
  std::uint64_t offset = 0;
  std::uint64_t line = 1;
  std::string_view text;       // without line end
  std::size_t cells = 0;
  std::size_t width = 0;       // up to the last cell in which something stands
  std::size_t filled = 0;      // cells in which something stands
  bool has_values = false;     // numbers or times: it is no header
  bool names_time = false;     // some cell is what columns of times are called

  /// The next row names the columns and this one does not: it has words above some columns only, `Details,,Values` above `time,sensor,celsius`, or the
  /// name of the time stands there and not here.
  [[nodiscard]] bool is_above_names(const Row& next) const {
    const bool may_be = next.cells == cells && next.filled == cells && !has_values && !next.has_values;
    return may_be && (filled < cells || (next.names_time && !names_time));
  }
};

bool is_value(std::string_view cell) {
  if (cell.empty() || !is_digit(cell.front() == '-' ? cell.back() : cell.front())) return false;
  return plain_cell_number(cell) || cell.find_first_of(":/-") != std::string_view::npos;
}

bool is_time_name(std::string_view cell) {
  static constexpr std::string_view names[] = {"timestamp", "@timestamp", "_timestamp", "utctime", "timecreated", "time", "date", "datetime"};
  return std::ranges::any_of(names, [cell](std::string_view name) {
    return std::ranges::equal(cell, name, [](char a, char b) { return (a >= 'A' && a <= 'Z' ? static_cast<char>(a - 'A' + 'a') : a) == b; });
  });
}

/// A place in the sample, with its line.
struct Cursor {
  std::string_view sample;
  std::uint64_t offset = 0;
  std::uint64_t line = 1;

  /// The next record that is not blank, as the delimiter takes it apart.
  std::optional<Row> next(char delimiter) {
    CsvSplitter splitter(delimiter);
    while (offset < sample.size()) {
      const char* const begin = sample.data() + offset;
      const char* const stop = sample.data() + sample.size();
      bool is_open = false;
      const char* end = csv_record_end(begin, stop, delimiter, is_open);
      if (end == nullptr && is_open) end = std::find(begin, stop, '\n');  // a stray quote spoils its line alone
      if (end == nullptr) end = stop;
      Row row{.offset = offset, .line = line, .text = {begin, static_cast<std::size_t>(end - begin)}};
      offset += row.text.size() + 1;
      line += 1 + static_cast<std::uint64_t>(std::ranges::count(row.text, '\n'));
      if (row.offset == 0) row.text = without_byte_order_mark(row.text);
      while (!row.text.empty() && is_csv_blank(row.text.back()) && row.text.back() != delimiter) row.text.remove_suffix(1);
      if (row.text.empty()) continue;
      if (delimiter == '\n') return row;  // whole lines
      if (!splitter.split(row.text)) continue;
      for (const CsvCell& cell : splitter.cells()) {
        ++row.cells;
        if (cell.text.empty()) continue;
        row.width = row.cells;
        ++row.filled;
        row.has_values = row.has_values || is_value(cell.text);
        row.names_time = row.names_time || is_time_name(cell.text);
      }
      return row;
    }
    return std::nullopt;
  }
};

/// `sep=;`, which tells Excel the delimiter.
std::optional<char> told_delimiter(std::string_view line) {
  if (line.starts_with('"')) line.remove_prefix(1);
  static constexpr std::string_view key = "sep=";
  if (!line.starts_with(key) || line.size() > key.size() + 2) return std::nullopt;
  return line.size() == key.size() ? '\t' : line[key.size()];  // a tab was cut off as a blank
}

/// `\x09`, as Zeek writes the delimiter.
char told_character(std::string_view text) {
  if (text.size() == 4 && text.starts_with("\\x")) {
    unsigned code = 0;
    const auto [end, error] = std::from_chars(text.data() + 2, text.data() + 4, code, 16);
    if (error == std::errc() && end == text.data() + 4) return static_cast<char>(code);
  }
  return text.empty() ? '\t' : text.front();
}

/// Types as InfluxDB's `#datatype` and Zeek's `#types` call them.
CsvType told_type(std::string_view name) {
  static constexpr std::string_view texts[] = {"string", "tag", "addr", "subnet", "enum", "pattern"};
  static constexpr std::string_view integers[] = {"long", "unsignedLong", "count", "int", "port"};
  static constexpr std::string_view reals[] = {"double", "interval"};
  if (std::ranges::find(texts, name) != std::end(texts) || is_zeek_container(name)) return CsvType::text;
  if (std::ranges::find(integers, name) != std::end(integers)) return CsvType::integer;
  if (std::ranges::find(reals, name) != std::end(reals)) return CsvType::real;
  return CsvType::open;
}

void take_types(CsvLayout& layout, std::string_view line) {
  CsvSplitter splitter(layout.delimiter);
  if (!splitter.split(line)) return;
  layout.types.clear();
  for (const CsvCell& cell : splitter.cells()) layout.types.push_back(told_type(cell.text));
}

void begin_at(CsvLayout& layout, const Row& row) {
  layout.header_offset = row.offset;
  layout.header_line = row.line;
}

/// The lines of a Zeek log that begin with # say everything. False: it is none.
bool read_zeek(CsvLayout& layout, std::string_view sample) {
  static constexpr std::string_view separator = "#separator ", fields = "#fields", types = "#types", unset = "#unset_field";
  Cursor cursor{.sample = sample};
  std::optional<Row> row = cursor.next('\n');
  if (!row || !row->text.starts_with(separator)) return false;
  layout.delimiter = told_character(row->text.substr(separator.size()));
  layout.has_comments = layout.has_name_in_front = layout.is_verbatim = true;
  bool has_fields = false;
  for (; row && row->text.starts_with('#'); row = cursor.next('\n')) {
    const std::string_view rest = row->text.substr(std::min(row->text.find(layout.delimiter), row->text.size() - 1) + 1);
    if (row->text.starts_with(fields)) {
      begin_at(layout, *row);
      has_fields = true;
    } else {
      if (row->text.starts_with(types)) take_types(layout, rest);
      if (row->text.starts_with(unset)) layout.no_value = rest;
      ++layout.lines_passed;
    }
  }
  return has_fields;
}

/// The header among rows that do not agree with the first one: the first row that reaches as far as the table and holds no values.
struct Table {
  std::size_t rows = 0;
  std::size_t cells = 0;
  std::optional<Row> header;
  bool has_values = false;
};
Table find_table(const Cursor& from, char delimiter) {
  std::vector<Row> rows;
  for (Cursor cursor = from; rows.size() < rows_looked_at_max;) {
    const std::optional<Row> row = cursor.next(delimiter);
    if (!row) break;
    rows.push_back(*row);
  }
  Table table;
  for (const Row& row : rows) {
    if (row.cells < 2 || row.cells == table.cells) continue;
    const auto alike = static_cast<std::size_t>(std::ranges::count(rows, row.cells, &Row::cells));
    if (alike > table.rows) table = {.rows = alike, .cells = row.cells, .header = {}, .has_values = false};
  }
  std::size_t width = 0;
  for (const Row& row : rows) {
    if (row.cells != table.cells) continue;
    width = std::max(width, row.width);
    table.has_values = table.has_values || row.has_values;
  }
  for (std::size_t i = 0; i < rows.size(); ++i) {
    const Row& row = rows[i];
    if (row.width < width || row.width > table.cells || row.filled * 2 < width) continue;
    if (table.has_values && i + 1 < rows.size() && row.is_above_names(rows[i + 1])) continue;
    if (!row.has_values || row.offset == rows.front().offset) table.header = row;
    break;
  }
  return table;
}

/// Whether the record at the cursor has names for the cells of the next ones.
bool agrees_with_next(Cursor cursor, char delimiter) {
  static constexpr int rows_compared = 5;
  const std::optional<Row> names = cursor.next(delimiter);
  if (!names || names->cells < 2 || names->filled * 2 <= names->cells) return false;
  std::optional<Row> first;
  bool has_values = false;
  for (int i = 0; i < rows_compared; ++i) {
    const std::optional<Row> row = cursor.next(delimiter);
    if (!row) break;
    if (row->cells != names->cells) return false;
    if (!first) first = row;
    has_values = has_values || row->has_values;
  }
  return first && !(has_values && names->is_above_names(*first));
}

/// Whether the first record behind the names has the units of the columns (`,,°C,%`): in no column does it have what the others have there,
/// and where something stands in it, the others have values.
bool has_units(std::string_view sample, const CsvLayout& layout) {
  Cursor cursor{.sample = sample, .offset = layout.header_offset, .line = layout.header_line};
  const std::optional<Row> names = cursor.next(layout.delimiter), units = cursor.next(layout.delimiter);
  if (!units || units->has_values || units->filled == 0 || units->cells != names->cells) return false;
  CsvSplitter splitter(layout.delimiter);
  if (!splitter.split(units->text)) return false;
  const std::vector<CsvCell> cells = splitter.cells();
  static constexpr std::size_t unit_bytes_max = 16;
  bool is_told = false;  // something in it is more than a number that is not known
  std::size_t rows = 0;
  for (; rows < rows_looked_at_max; ++rows) {
    const std::optional<Row> row = cursor.next(layout.delimiter);
    if (!row) break;
    if (row->cells != cells.size() || !splitter.split(row->text)) return false;
    for (std::size_t i = 0; i < cells.size(); ++i) {
      const std::string_view other = splitter.cells()[i].text;
      const bool is_unit = !cells[i].text.empty();
      if (is_unit && (cells[i].text.size() > unit_bytes_max || (!is_value(other) && !other.empty() && !is_no_value(other)))) return false;
      // A time is never left out, and what stands for a number that is not known is no unit.
      const bool is_time = is_value(other) && !plain_cell_number(other);
      is_told = is_told || (is_unit ? !is_no_value(cells[i].text) : is_time);
    }
  }
  return rows > 1 && is_told;
}

}  // namespace

char guess_csv_delimiter(std::string_view header) {
  char best = ',';
  std::ptrdiff_t most = 0;
  for (const char candidate : delimiters) {
    const auto count = std::ranges::count(header, candidate);
    if (count > most) {
      most = count;
      best = candidate;
    }
  }
  return best;
}

namespace {

CsvLayout find_table_begin(std::string_view sample, char delimiter, std::uint64_t header_line) {
  CsvLayout layout;
  Cursor cursor{.sample = sample};
  if (header_line > 0) {
    while (cursor.line < header_line && cursor.offset < sample.size()) {
      cursor.offset = std::min(sample.find('\n', cursor.offset), sample.size() - 1) + 1;
      ++cursor.line;
    }
    layout.header_offset = cursor.offset;
    layout.header_line = cursor.line;
    const std::string_view rest = sample.substr(cursor.offset);
    layout.delimiter = delimiter != '\0' ? delimiter : guess_csv_delimiter(rest.substr(0, rest.find('\n')));
    return layout;
  }
  if (read_zeek(layout, sample)) return layout;
  layout = {};

  Cursor rest = cursor;
  std::optional<Row> first = cursor.next('\n');
  if (!first) return layout;
  if (const auto told = told_delimiter(first->text)) {
    if (delimiter == '\0') delimiter = *told;
    ++layout.lines_passed;
    rest = cursor;
    first = cursor.next('\n');
    if (!first) return layout;
  }
  // Lines with # in front: comments, unless the last of them has the names of what follows.
  if (first->text.starts_with('#')) {
    Row last = *first;
    Cursor behind = cursor;
    std::size_t comments = 1;
    std::string_view types;
    bool is_annotated = false;
    std::optional<Row> row;
    while ((row = cursor.next('\n')) && row->text.starts_with('#')) {
      last = *row;
      behind = cursor;
      ++comments;
    }
    for (Cursor lines = rest; lines.offset < behind.offset;) {
      const std::optional<Row> line = lines.next('\n');
      if (!line) break;
      const bool has_types = line->text.starts_with("#datatype");
      if (has_types) types = line->text;
      is_annotated = is_annotated || has_types || line->text.starts_with("#group") || line->text.starts_with("#default");
    }
    const char mark = delimiter != '\0' ? delimiter : guess_csv_delimiter(row ? row->text : last.text);
    Cursor at_last{.sample = sample, .offset = last.offset, .line = last.line};
    const std::optional<Row> names = at_last.next(mark), next = at_last.next(mark);
    const bool has_names = !next || (names && names->cells == next->cells && (names->cells > 1 || next->has_values));
    if (!is_annotated && has_names) {
      layout.delimiter = mark;
      layout.lines_passed += comments - 1;
      begin_at(layout, last);
      return layout;
    }
    layout.lines_passed += comments;
    rest = behind;
    if (is_annotated) {
      layout.delimiter = mark;
      layout.has_comments = true;
      take_types(layout, types);
      if (row) begin_at(layout, *row);
      return layout;
    }
    first = row;
  }

  begin_at(layout, *first);
  layout.delimiter = delimiter != '\0' ? delimiter : guess_csv_delimiter(first->text);
  if (agrees_with_next(rest, layout.delimiter)) return layout;

  Table best;
  char best_delimiter = layout.delimiter;
  for (const char candidate : delimiter != '\0' ? std::string_view(&delimiter, 1) : delimiters) {
    const Table table = find_table(rest, candidate);
    if (table.rows <= best.rows || !table.header) continue;
    best = table;
    best_delimiter = candidate;
  }
  if (best.rows < 2 || !best.header) return layout;
  // One word above rows of words may be the name of a column whose texts hold delimiters.
  const bool is_title = best.has_values || first->text.find(' ') != std::string_view::npos || best.header->line > first->line + 1;
  if (!is_title) return layout;
  layout.delimiter = best_delimiter;
  for (Cursor lines = rest; lines.offset < best.header->offset;) {
    const std::optional<Row> line = lines.next('\n');
    if (!line || line->offset >= best.header->offset) break;
    ++layout.lines_passed;
  }
  begin_at(layout, *best.header);
  return layout;
}

}  // namespace

std::string_view zeek_path(std::string_view sample, const CsvLayout& layout) {
  const std::string directive = std::string("\n#path") + layout.delimiter;
  const std::size_t at = sample.substr(0, layout.header_offset).find(directive);
  if (!layout.has_name_in_front || at == std::string_view::npos) return {};
  sample.remove_prefix(at + directive.size());
  const std::string_view path = sample.substr(0, sample.find_first_of("\r\n"));
  static constexpr std::size_t path_bytes_max = 255;  // it names a file
  return path.size() <= path_bytes_max && is_utf8(path) ? path : std::string_view();
}

CsvLayout find_csv_layout(std::string_view sample, char delimiter, std::uint64_t header_line) {
  CsvLayout layout = find_table_begin(sample, delimiter, header_line);
  layout.has_units = !layout.has_comments && !layout.has_name_in_front && has_units(sample, layout);
  return layout;
}

}  // namespace varpulis::codec
