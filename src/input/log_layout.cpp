#include "input/log_layout.h"

#include <algorithm>

#include "formats/shared/log/log_format.h"
#include "input/format_guess.h"

namespace varpulis::codec {
namespace {

bool has_line_with_field(std::string_view lines, const FormatDescriptor* format, std::string_view field) {
  if (format == nullptr) return false;
  const DecodeOptions options{.detects_layouts = true};
  const std::unique_ptr<LogFormat> parser = format->make_parser(options);
  for (LogRecord record; !lines.empty(); record.clear()) {
    const std::string_view line = next_log_line(lines);
    if (!line.empty() && parser->read(line, record) && record.find(field) != nullptr) return true;
  }
  return false;
}

}  // namespace

const FormatDescriptor* detect_linux_log(std::string_view front, const FormatRegistry& formats) {
  static constexpr std::size_t audit_lines_judged = 3;  // ausearch writes two lines above each event
  front = without_leading(front, " \t\r\n");
  const FormatDescriptor* const auditd = formats.find("auditd", FormatUse::file);
  if (has_line_with_field(front_lines(front, audit_lines_judged, true), auditd, "serial")) return auditd;
  const FormatDescriptor* const syslog = formats.find("syslog", FormatUse::file);
  return has_line_with_field(front, syslog, "EventID") ? syslog : nullptr;
}

std::optional<RecordPath> detect_cloud_batch(std::string_view front, const DecodeOptions& options) {
  static constexpr std::size_t bytes_judged = 4096;  // Graph puts a long link to the next page before the array
  std::string text(without_leading(front, " \t\r\n").substr(0, bytes_judged));
  std::erase_if(text, [](char c) { return static_cast<unsigned char>(c) <= ' '; });
  const std::string_view head = std::string_view(text).substr(0, text.find_first_of("[{", 1) + 1);
  for (const std::string_view list : {"Records", "records", "value"}) {
    const std::string opening = fmt::format(R"("{}":[)", list);
    if (!head.starts_with('{') || !head.ends_with(opening)) continue;
    const bool is_read = std::ranges::count(options.names_read, list) > 0;
    if (head.starts_with(R"({"@odata.)") || (head.substr(1) == opening && !is_read)) return *RecordPath::parse(list);
  }
  return std::nullopt;
}

}  // namespace varpulis::codec
