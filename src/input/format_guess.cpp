#include "input/format_guess.h"

#include <algorithm>
#include <map>

#include "codec/log_time.h"
#include "codec/utf8.h"
#include "formats/core_formats.h"
#include "formats/csv/csv_header.h"
#include "formats/json/text_decoder.h"
#include "os/path.h"

namespace varpulis::codec {
namespace {

constexpr std::string_view cell_separators = ",;\t|";

/// What CSV tables may have above them that other formats do not begin with.
bool is_above_csv(std::string_view line) {
  static constexpr std::string_view beginnings[] = {"sep=",    "\"sep=",     "#separator ",
                                                    "#group,", "#datatype,", "#default,"};
  return std::ranges::any_of(beginnings, [line](std::string_view beginning) { return line.starts_with(beginning); });
}

/// Comments, and what `.evt` files tell times by.
bool is_of_evt(std::string_view line) {
  return line.starts_with('#') || line.starts_with("//") || line.starts_with('@') || line.starts_with("BATCH");
}

/// A line as far as it tells a log from a table.
struct LineShape {
  bool has_time = false;     // and more than that
  bool has_message = false;  // words follow the time, and no separator
  std::string rest;          // without the time, whose commas separate nothing
};

LineShape shape_of(std::string_view line, const TimeFormat* time_format) {
  const std::optional<LineTime> time = is_of_evt(line) ? std::nullopt : first_time_in(line, time_format);
  if (!time) return {.rest = std::string(line)};
  const std::string_view before = line.substr(0, static_cast<std::size_t>(time->text.data() - line.data())),
                         behind = line.substr(before.size() + time->text.size());
  const std::size_t next = behind.find_first_not_of(" \r");
  if (next == std::string_view::npos || before.find('"') != std::string_view::npos) return {.rest = std::string(line)};
  return {.has_time = true,
          .has_message = cell_separators.find(behind[next]) == std::string_view::npos,
          .rest = std::string(before) + std::string(behind)};
}

std::vector<LineShape> first_lines(std::string_view bytes, std::size_t lines_max, const TimeFormat* time_format) {
  std::vector<LineShape> lines;
  for (bytes = without_byte_order_mark(bytes); !bytes.empty() && lines.size() < lines_max;) {
    const std::string_view line = bytes.substr(0, bytes.find('\n'));
    bytes.remove_prefix(std::min(bytes.size(), line.size() + 1));
    if (const std::size_t begin = line.find_first_not_of(" \t\r"); begin != std::string_view::npos)
      lines.push_back(shape_of(line.substr(begin), time_format));
  }
  return lines;
}

std::ptrdiff_t count_outside_quotes(std::string_view text, char separator) {
  bool is_quoted = false;
  std::ptrdiff_t count = 0;
  for (const char c : text) {
    is_quoted = is_quoted != (c == '"');
    count += c == separator && !is_quoted ? 1 : 0;
  }
  return count;
}

/// The first of the lines that a separator divides into equal rows, where these are most of them.
const LineShape* first_row_of_table(const std::vector<LineShape>& lines) {
  for (const char separator : cell_separators) {
    const auto separators = [separator](const LineShape& line) { return count_outside_quotes(line.rest, separator); };
    std::map<std::ptrdiff_t, std::size_t> rows;  // by their separators
    for (const LineShape& line : lines) ++rows[separators(line)];
    for (const auto& [count, alike] : rows) {
      if (count > 0 && alike * 2 > lines.size()) return &*std::ranges::find(lines, count, separators);
    }
  }
  return nullptr;
}

/// `Order {id: 7}`, `Tick(1, 2)`, JSON, or a line that sets the time; not `Starting server (pid 7)`.
bool may_be_event(std::string_view line) {
  if (line.starts_with('@') || line.starts_with("BATCH") || line.starts_with('`')) return true;
  const std::size_t bracket = line.find_first_of("{(");
  if (bracket == std::string_view::npos) return false;
  const std::string_view name = line.substr(0, bracket);
  return name.substr(0, name.find_last_not_of(" \t") + 1).find_first_of(" \t") == std::string_view::npos;
}

/// Whether the first bracket of a line belongs to a cell, as in `Date;Oil (°C)`, and not to an event.
bool is_in_cell(std::string_view line, std::size_t bracket) {
  if (line.starts_with('`')) return false;
  std::string_view name = line.substr(0, bracket);
  name = name.substr(0, name.find_last_not_of(" \t") + 1);
  if (name.starts_with('"') || name.find_first_of(cell_separators) != std::string_view::npos) return true;
  const std::size_t close = line.find_first_of("()\"'", bracket + 1);
  if (line[bracket] != '(' || close == std::string_view::npos || line[close] != ')') return false;
  std::string_view rest = line.substr(close + 1);
  rest = rest.substr(0, std::min(rest.find('#'), rest.find("//")));
  return rest.find_first_not_of(" \t\r,;|", rest.find_first_of(cell_separators)) != std::string_view::npos;
}

}  // namespace

std::string_view front_lines(std::string_view bytes, std::size_t lines, bool is_all) {
  std::size_t size = 0;
  for (; lines > 0; --lines) {
    const std::size_t end = bytes.find('\n', size);
    if (end == std::string_view::npos) return is_all ? bytes : bytes.substr(0, size);
    size = end + 1;
  }
  return bytes.substr(0, size);
}

bool is_unstructured(std::string_view whole_lines, const FormatDescriptor* by_first_line,
                     std::span<const std::string> names_read) {
  if (by_first_line != &evt_format() && by_first_line != &csv_format()) return false;
  bool has_content = false;
  for (std::string_view rest = without_byte_order_mark(whole_lines); !rest.empty();) {
    std::string_view line = rest.substr(0, rest.find('\n'));
    rest.remove_prefix(std::min(rest.size(), line.size() + 1));
    line.remove_prefix(std::min(line.find_first_not_of(" \t\r"), line.size()));
    if (by_first_line == &evt_format() && may_be_event(line) && !line.starts_with('#') && !line.starts_with("//"))
      return false;
    has_content |= !line.empty() && !is_of_evt(line);
  }
  return has_content && !is_table(whole_lines, names_read);
}

std::string_view without_leading(std::string_view text, std::string_view blanks) {
  text = without_byte_order_mark(text);
  return text.substr(std::min(text.find_first_not_of(blanks), text.size()));
}

bool has_line_suffix(std::string_view path) {
  path = without_compression_suffix(path);
  return path.ends_with(".jsonl") || path.ends_with(".ndjson");
}

std::string event_type_of_path(std::string_view path) {
  path = without_compression_suffix(path);
  path = path.substr(os::name_offset(path));
  const std::size_t dot = path.find_last_of('.');
  if (dot != std::string_view::npos && dot > 0) path = path.substr(0, dot);
  return path == "-" ? std::string() : std::string(path);
}

bool has_line(std::string_view bytes) { return without_leading(bytes, " \t\r\n").find('\n') != std::string_view::npos; }

const FormatDescriptor* format_of_first_line(std::string_view bytes, const FormatRegistry& formats) {
  bytes = without_leading(bytes, " \t\r\n");
  const std::string_view line = bytes.substr(0, bytes.find('\n'));
  if (line.empty()) return &evt_format();
  if (line.starts_with('[') && lines_format().detection.matches(line)) return &lines_format();
  // An IPv6 address such as ::1 is not the comment of an event stream.
  const bool is_event_stream = !line.starts_with("::") && is_event_stream_line(line);
  if (line.starts_with('{') || line.starts_with('[') || is_event_stream) return &json_lines_format();
  if (is_above_csv(line)) return &csv_format();
  if (is_of_evt(line)) return &evt_format();
  if (const FormatDescriptor* const log = formats.detect(DetectionStage::first_line, line)) return log;
  const std::size_t bracket = line.find_first_of("{(");
  return bracket == std::string_view::npos || is_in_cell(line, bracket) ? &csv_format() : &evt_format();
}

bool may_be_log(std::string_view bytes, const FormatDescriptor* by_first_line, const TimeFormat* time_format) {
  const std::vector<LineShape> lines = first_lines(bytes, 1, time_format);
  if (lines.empty()) return false;
  return lines[0].has_time ||
         (by_first_line == &csv_format() && lines[0].rest.find_first_of(cell_separators) == std::string::npos);
}

bool is_log(std::string_view whole_lines, const TimeFormat* time_format) {
  const std::vector<LineShape> lines = first_lines(whole_lines, log_lines_judged, time_format);
  if (lines.empty()) return false;
  const auto with_message = static_cast<std::size_t>(std::ranges::count_if(lines, &LineShape::has_message));
  // Messages may happen to have a comma each. Above the rows of a table stand names, which have no time.
  if (const LineShape* const first_row = first_row_of_table(lines))
    return first_row->has_message && with_message * 2 > lines.size();
  return lines[0].has_time || with_message * 2 >= lines.size();
}

}  // namespace varpulis::codec
