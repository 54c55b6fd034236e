// `lines`: each line as it is, in the field `line`. A plain time at its front is the event's; in files a sample finds others (log_time.h).
#include <algorithm>

#include "formats/core_formats.h"
#include "formats/shared/log/log_format.h"

namespace varpulis::codec {
namespace {

/// Takes off the time in front, which may stand in brackets.
std::string_view take_front_time(std::string_view& rest) {
  if (rest.starts_with('[')) rest.remove_prefix(1);
  return take_log_time(rest);
}

class LinesFormat final : public LogFormat {
 public:
  [[nodiscard]] std::string_view name() const override { return "lines"; }
  bool read(std::string_view line, LogRecord& record) override {
    record.add_text("line", line);
    record.time = time_in_front_of(line);
    return true;
  }
};

bool is_plain_log_line(std::string_view line) {
  if (line.size() > 1 && line[0] == '[' && line[1] >= 'A' && line[1] <= 'Z') return true;  // `[ERROR]`, `[Mon Mar 02 ...]`; no JSON
  std::string_view rest = line;
  const std::string_view time = take_front_time(rest);
  // A comma may stand before milliseconds; more of them, or anything else, is the next cell of a table.
  return !time.empty() && !rest.empty() && time.find_first_not_of("0123456789-:/TZ+., ", 4) == std::string_view::npos &&
         std::ranges::count(time, ',') < 2;
}

}  // namespace

std::string_view time_in_front_of(std::string_view line) { return take_front_time(line); }

const FormatDescriptor& lines_format() {
  static const FormatDescriptor format{
      .name = "lines",
      .summary = "Any text. Each line is an event with the field `line`.",
      .detection = {.stage = DetectionStage::first_line, .matches = &is_plain_log_line},
      .options = {FormatOption::multiline},
      .is_plain_text = true,
      .make_parser = &make_parser<LinesFormat>};
  return format;
}

}  // namespace varpulis::codec
