// `logfmt`: `level=info msg="disk is full" free=0`, as many services log.
#include "formats/logfmt/logfmt.h"

#include <algorithm>

namespace varpulis::formats {
namespace {

constexpr std::string_view time_names[] = {"ts", "time", "timestamp", "@timestamp", "t"};

/// A quoted text at the front of `rest`; takes it off. False: it is not closed.
bool take_quoted(std::string_view& rest, std::string& text, bool& has_escapes) {
  std::size_t i = 1;
  for (; i < rest.size() && rest[i] != '"'; ++i) {
    if (rest[i] != '\\' || i + 1 == rest.size()) {
      text += rest[i];
      continue;
    }
    has_escapes = true;
    const char c = rest[++i];
    text += c == 'n' ? '\n' : c == 't' ? '\t' : c == 'r' ? '\r' : c;
  }
  if (i >= rest.size()) return false;
  rest.remove_prefix(i + 1);
  return true;
}

class LogfmtFormat final : public codec::LogFormat {
 public:
  [[nodiscard]] std::string_view name() const override { return "logfmt"; }

  bool read(std::string_view line, codec::LogRecord& record) override {
    bool has_values = false;
    for (std::string_view rest = line; !rest.empty();) {
      if (rest.front() == ' ' || rest.front() == '\t') {
        rest.remove_prefix(1);
        continue;
      }
      const std::string_view key = rest.substr(0, rest.find_first_of("= \t"));
      rest.remove_prefix(key.size());
      if (key.empty()) return false;
      if (!rest.starts_with('=')) {
        record.add_value(key, "true");  // a word alone is a flag
        continue;
      }
      has_values = true;
      rest.remove_prefix(1);
      if (!rest.starts_with('"')) {
        const std::string_view value = rest.substr(0, rest.find_first_of(" \t"));
        rest.remove_prefix(value.size());
        if (value.empty()) record.add_text(key, value);
        else record.add_value(key, value);
      } else {
        const std::string_view quoted = rest;
        std::string text;
        bool has_escapes = false;
        if (!take_quoted(rest, text, has_escapes)) return false;
        if (has_escapes) record.add_decoded(key, std::move(text));
        else record.add_text(key, quoted.substr(1, text.size()));
      }
    }
    for (const std::string_view time : time_names) {
      const codec::LogRecord::Field* const field = record.find(time);
      if (field == nullptr) continue;
      record.time = field->text;
      break;
    }
    return has_values;
  }
};

bool is_logfmt_line(std::string_view line) {
  // Pairs and nothing else, at least two, so that prose and formulas are none.
  if (line.find("=") == std::string_view::npos || line.find_first_of("{;") < line.find('=')) return false;
  LogfmtFormat format;
  codec::LogRecord record;
  if (!format.read(line, record) || record.fields().size() < 2) return false;
  return std::ranges::all_of(record.fields(), [line](const codec::LogRecord::Field& field) {
    const std::size_t end = static_cast<std::size_t>(field.name.data() - line.data()) + field.name.size();
    const bool is_name = std::ranges::all_of(field.name, [](char c) {
      return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || codec::is_digit(c) || c == '_' || c == '.' ||
             c == '-' || c == '@';
    });
    return is_name && end < line.size() && line[end] == '=';
  });
}

}  // namespace

bool read_if_logfmt(std::string_view line, codec::LogRecord& record) {
  return is_logfmt_line(line) && LogfmtFormat().read(line, record);
}

codec::FormatDescriptor logfmt_format() {
  return {.name = "logfmt",
          .summary = "Lines of `key=value` pairs.",
          .detection = {.stage = codec::DetectionStage::first_line, .priority = 10, .matches = &is_logfmt_line},
          .options = {codec::FormatOption::multiline},
          .make_parser = &codec::make_parser<LogfmtFormat>};
}

}  // namespace varpulis::formats
