// `clf`: access logs of web servers, common and combined (Apache, nginx).
#include <algorithm>
#include <optional>

#include "formats/shared/log/log_format.h"

namespace varpulis::formats {
namespace {

void take_blanks(std::string_view& rest) { rest.remove_prefix(std::min(rest.find_first_not_of(' '), rest.size())); }

/// What stands between `open` and `close` at the front of `rest`, where a backslash protects the next character; takes it off.
std::optional<std::string_view> take_between(std::string_view& rest, char open, char close) {
  if (!rest.starts_with(open)) return std::nullopt;
  std::size_t end = 1;
  while (end < rest.size() && rest[end] != close) end += rest[end] == '\\' ? 2U : 1U;
  if (end >= rest.size()) return std::nullopt;
  const std::string_view text = rest.substr(1, end - 1);
  rest.remove_prefix(end + 1);
  take_blanks(rest);
  return text;
}

class ClfFormat final : public codec::LogFormat {
 public:
  [[nodiscard]] std::string_view name() const override { return "clf"; }

  bool read(std::string_view line, codec::LogRecord& record) override {
    std::string_view rest = line;
    add(record, "host", codec::next_log_word(rest));
    add(record, "identity", codec::next_log_word(rest));
    const std::size_t bracket = rest.find(" [");  // a user's name may hold blanks
    if (bracket == std::string_view::npos) return false;
    add(record, "user", rest.substr(0, bracket));
    rest.remove_prefix(bracket + 1);
    const auto time = take_between(rest, '[', ']');
    const auto request = take_between(rest, '"', '"');
    if (!time || !request) return false;
    record.time = *time;
    read_request(*request, record);
    const std::string_view status = codec::next_log_word(rest), size = codec::next_log_word(rest);
    if (status.size() != 3) return false;
    record.add_value("status", status);
    if (size == "-") record.add_integer("size", 0);
    else if (!size.empty()) record.add_value("size", size);
    if (const auto referrer = take_between(rest, '"', '"')) add(record, "referrer", *referrer);
    if (const auto agent = take_between(rest, '"', '"')) add(record, "agent", *agent);
    return true;
  }

 private:
  static void add(codec::LogRecord& record, std::string_view name, std::string_view text) {
    if (text != "-" && !text.empty()) record.add_text(name, text);
  }
  /// `GET /index.html HTTP/1.1`; what is none, as attacks send it, is the path alone.
  static void read_request(std::string_view request, codec::LogRecord& record) {
    const std::size_t first = request.find(' '), last = request.rfind(' ');
    if (first == std::string_view::npos || first == last || !request.substr(last + 1).starts_with("HTTP/"))
      return add(record, "path", request);
    record.add_text("method", request.substr(0, first));
    record.add_text("path", request.substr(first + 1, last - first - 1));
    record.add_text("protocol", request.substr(last + 1));
  }
};

bool is_clf_line(std::string_view line) {
  const std::size_t bracket = line.find(" [");
  if (bracket == std::string_view::npos || line.substr(0, bracket).find('"') != std::string_view::npos) return false;
  codec::LogRecord record;
  return ClfFormat().read(line, record) && record.time.size() > 11 && record.time[2] == '/' && record.time[6] == '/';
}

}  // namespace

codec::FormatDescriptor clf_format() {
  return {.name = "clf",
          .summary = "Web server access logs in common or combined format (Apache, nginx).",
          .detection = {.stage = codec::DetectionStage::first_line, .priority = 30, .matches = &is_clf_line},
          .options = {codec::FormatOption::multiline},
          .make_parser = &codec::make_parser<ClfFormat>};
}

}  // namespace varpulis::formats
