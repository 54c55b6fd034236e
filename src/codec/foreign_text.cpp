// Text formats that are recognized, so that they are not misread as CSV or as a plain log.
#include <algorithm>
#include <vector>

#include "codec/foreign_file.h"
#include "codec/number.h"
#include "codec/utf8.h"

namespace varpulis::codec {
namespace {

bool is_xml_name_start(char c) { return ((c | 0x20) >= 'a' && (c | 0x20) <= 'z') || c == '_'; }

std::string_view take_xml_name(std::string_view& rest) {
  if (rest.empty() || !is_xml_name_start(rest.front())) return {};
  const auto is_in_name = [](char c) {
    return is_xml_name_start(c) || is_digit(c) || c == ':' || c == '.' || c == '-';
  };
  const std::string_view name(rest.begin(), std::ranges::find_if_not(rest, is_in_name));
  rest.remove_prefix(name.size());
  return name;
}

/// Not `<TICKER>,<DATE>` of stock quotes, `<ada> hello` of chats, or `<34>` of syslog.
bool is_xml(std::string_view text) {
  if (text.starts_with("<?xml") || text.starts_with("<!DOCTYPE") || text.starts_with("<!--")) return true;
  if (!text.starts_with('<')) return false;
  std::string_view rest = text.substr(1);
  const std::string_view name = take_xml_name(rest);
  if (name.empty()) return false;
  rest.remove_prefix(std::min(rest.find_first_not_of(" \t\r\n"), rest.size()));
  if (!take_xml_name(rest).empty()) return rest.starts_with("=\"") || rest.starts_with("='");
  if (!rest.starts_with('>')) return rest.starts_with("/>");
  const std::size_t next = rest.find_first_not_of(" \t\r\n", 1);
  const bool has_child = next != std::string_view::npos && rest[next] == '<';
  if (has_child) return rest.find("</") != std::string_view::npos || rest.find("/>") != std::string_view::npos;
  return rest.find("</" + std::string(name)) != std::string_view::npos;
}

/// Takes the text up to the first of `ends` that is neither escaped nor in double quotes.
std::string_view take_protocol_part(std::string_view& rest, std::string_view ends) {
  bool is_quoted = false;
  std::size_t i = 0;
  for (; i < rest.size() && (is_quoted || ends.find(rest[i]) == std::string_view::npos); ++i) {
    if (rest[i] == '\\') ++i;
    else if (rest[i] == '"') is_quoted = !is_quoted;
  }
  const std::string_view part = rest.substr(0, i);
  rest.remove_prefix(std::min(rest.size(), i + 1));
  return part;
}

bool is_protocol_value(std::string_view value) {
  static constexpr std::string_view booleans[] = {"t", "T", "true",  "True",  "TRUE",
                                                  "f", "F", "false", "False", "FALSE"};
  if (value.size() >= 2 && value.starts_with('"') && value.ends_with('"')) return true;
  if (std::ranges::find(booleans, value) != std::end(booleans)) return true;
  if (value.ends_with('i') || value.ends_with('u')) value.remove_suffix(1);
  return std::ranges::any_of(value, is_digit) && value.find_first_not_of("0123456789+-.eE") == std::string_view::npos;
}

/// `measurement,tag=a field=1,other=2i 1772442000000000000`
bool is_line_protocol(std::string_view line) {
  static constexpr std::size_t time_digits_min = 10;
  std::string_view tags = take_protocol_part(line, " "), fields = take_protocol_part(line, " ");
  const std::string_view measurement = take_protocol_part(tags, ",");
  if (measurement.empty() || measurement.find_first_of("={") != std::string_view::npos || fields.empty()) return false;
  if (!std::ranges::all_of(line, is_digit)) return false;
  std::size_t pairs = 0;
  for (; !tags.empty(); ++pairs) {
    std::string_view tag = take_protocol_part(tags, ",");
    if (take_protocol_part(tag, "=").empty() || tag.empty()) return false;
  }
  for (; !fields.empty(); ++pairs) {
    std::string_view field = take_protocol_part(fields, ",");
    if (take_protocol_part(field, "=").empty() || !is_protocol_value(field)) return false;
  }
  return pairs > 1 || line.size() >= time_digits_min;  // `ERROR code=5` is a plain log
}

/// With commas between the names it is a CSV, as Exchange writes it. In an `.evt` file the line is a comment.
bool is_w3c_log(const std::vector<std::string_view>& comments, const std::vector<std::string_view>& records) {
  const auto lists_fields = [](std::string_view line) {
    return line.starts_with("#Fields:") && line.find(',') == std::string_view::npos;
  };
  const auto is_directive = [](std::string_view line) {
    return line.starts_with("#Software:") || line.starts_with("#Version:");
  };
  if (std::ranges::none_of(comments, lists_fields)) return false;
  return std::ranges::any_of(comments, is_directive) ||
         (!records.empty() && records.front().find_first_of("{@") == std::string_view::npos);
}

}  // namespace

std::string_view foreign_text(std::string_view lines) {
  static constexpr std::size_t records_max = 5;
  lines = without_byte_order_mark(lines);
  lines.remove_prefix(std::min(lines.find_first_not_of(" \t\r\n"), lines.size()));
  if (is_xml(lines))
    return "XML is not a supported input format. Convert it to JSON Lines or CSV, or use --format lines to read each "
           "line as text";
  std::vector<std::string_view> comments, records;
  while (!lines.empty() && records.size() < records_max) {
    std::string_view line = lines.substr(0, lines.find('\n'));
    lines.remove_prefix(std::min(lines.size(), line.size() + 1));
    line = line.substr(0, line.find_last_not_of(" \t\r") + 1);
    if (line.starts_with('#')) {
      if (records.empty()) comments.push_back(line);
    } else if (!line.empty()) {
      records.push_back(line);
    }
  }
  if (is_w3c_log(comments, records))
    return "W3C extended logs (`#Fields:`) are not a supported input format. Convert the log to CSV, or use --format "
           "lines with .extract";
  if (!records.empty() && std::ranges::all_of(records, is_line_protocol))
    return "InfluxDB line protocol is not a supported input format. Export the data as CSV or JSON Lines, or use "
           "--format lines with .extract";
  return {};
}

}  // namespace varpulis::codec
