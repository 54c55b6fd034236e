// `cef`: ArcSight's Common Event Format, alone or behind the front of a syslog line. Fields have the names of its key dictionary.
#include <algorithm>

#include "formats/shared/log/log_format.h"

namespace varpulis::formats {
namespace {

constexpr std::string_view marks[] = {"CEF:0|", "CEF:1|"};
constexpr std::string_view header_names[] = {"deviceVendor",       "deviceProduct", "deviceVersion",
                                             "deviceEventClassId", "name",          "severity"};
constexpr std::string_view time_names[] = {"rt", "end", "start", "deviceReceiptTime"};

std::size_t find_mark(std::string_view line) {
  return std::min(line.find(marks[0]), line.find(marks[1]));
}

/// The text without the backslashes that protect characters.
std::string decoded(std::string_view text) {
  std::string out;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const bool is_escape = text[i] == '\\' && i + 1 < text.size();
    if (!is_escape) out += text[i];
    else if (const char c = text[++i]; c == 'n' || c == 'r') out += '\n';
    else out += c;
  }
  return out;
}

void add(codec::LogRecord& record, std::string_view name, std::string_view text) {
  if (text.find('\\') != std::string_view::npos) record.add_decoded(name, decoded(text));
  else if (text.empty()) record.add_text(name, text);
  else record.add_value(name, text);
}

bool is_key_character(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || codec::is_digit(c) || c == '_' || c == '.' || c == '-' ||
         c == '[' || c == ']';
}

/// The place of the next `key=` at or behind `from`: values hold blanks, so a key is what stands between a blank and an unprotected `=`.
std::size_t find_key(std::string_view text, std::size_t from) {
  for (std::size_t equals = text.find('=', from); equals != std::string_view::npos; equals = text.find('=', equals + 1)) {
    std::size_t begin = equals;
    while (begin > from && is_key_character(text[begin - 1])) --begin;
    if (begin < equals && (begin == 0 || text[begin - 1] == ' ')) return begin;
  }
  return std::string_view::npos;
}

class CefFormat final : public codec::LogFormat {
 public:
  [[nodiscard]] std::string_view name() const override { return "cef"; }

  bool read(std::string_view line, codec::LogRecord& record) override {
    const std::size_t begin = find_mark(line);
    if (begin == std::string_view::npos) return false;
    std::string_view front = line.substr(0, begin);
    if (front.starts_with('<')) front.remove_prefix(std::min(front.find('>'), front.size() - 1) + 1);
    record.time = codec::take_log_time(front);
    if (const std::string_view host = codec::next_log_word(front); !record.time.empty() && !host.empty())
      record.add_text("host", host);

    std::string_view rest = line.substr(begin + marks[0].size());
    for (const std::string_view header : header_names) {
      std::size_t end = 0;
      while (end < rest.size() && rest[end] != '|') end += rest[end] == '\\' ? 2U : 1U;
      if (end >= rest.size() && header != header_names[5]) return false;
      end = std::min(end, rest.size());
      if (header == header_names[5]) add(record, header, rest.substr(0, end));  // a number, or a word in old versions
      else record.add_decoded(header, decoded(rest.substr(0, end)));
      rest.remove_prefix(std::min(end + 1, rest.size()));
    }
    for (std::size_t key = find_key(rest, 0); key != std::string_view::npos;) {
      const std::size_t equals = rest.find('=', key);
      const std::size_t next = find_key(rest, equals + 1);
      std::string_view value = rest.substr(equals + 1, next == std::string_view::npos ? next : next - equals - 1);
      while (value.ends_with(' ')) value.remove_suffix(1);
      add(record, rest.substr(key, equals - key), value);
      key = next;
    }
    for (const std::string_view time : time_names) {
      const codec::LogRecord::Field* const field = record.find(time);
      if (field == nullptr) continue;
      record.time = field->text;
      break;
    }
    return true;
  }
};

bool is_cef_line(std::string_view line) {
  const std::size_t mark = find_mark(line);
  if (mark == std::string_view::npos) return false;
  std::string_view front = line.substr(0, mark);
  return front.empty() || front.starts_with('<') || !codec::take_log_time(front).empty();
}

}  // namespace

codec::FormatDescriptor cef_format() {
  return {.name = "cef",
          .summary = "ArcSight Common Event Format, alone or after a syslog header.",
          .detection = {.stage = codec::DetectionStage::first_line, .priority = 40, .matches = &is_cef_line},
          .options = {codec::FormatOption::multiline},
          .make_parser = &codec::make_parser<CefFormat>};
}

}  // namespace varpulis::formats
