// `syslog`: what syslog daemons write to files and send (RFC 3164, RFC 5424).
#include <algorithm>
#include <charconv>

#include "codec/decoder.h"
#include "formats/shared/log/log_format.h"
#include "formats/windows/event_xml.h"

namespace varpulis::formats {
namespace {

/// The number in angle brackets in front of what is sent; takes it off. Negative: there is none.
int take_priority(std::string_view& rest) {
  constexpr int priority_max = 191;
  const std::size_t end = rest.find('>');
  if (!rest.starts_with('<') || end == std::string_view::npos || end > 4) return -1;
  int priority = -1;
  const char* const stop = rest.data() + end;
  if (std::from_chars(rest.data() + 1, stop, priority).ptr != stop || priority > priority_max) return -1;
  rest.remove_prefix(end + 1);
  return priority;
}

void add_unless_nil(codec::LogRecord& record, std::string_view name, std::string_view value) {
  if (!value.empty() && value != "-") record.add_value(name, value);
}

/// `[id name="value" ...]...` or `-`. False: it is damaged.
bool take_structured_data(std::string_view& rest, data::Map& data) {
  if (rest.starts_with('-')) return rest.remove_prefix(1), true;
  while (rest.starts_with('[')) {
    rest.remove_prefix(1);
    const std::string_view id = rest.substr(0, rest.find_first_of(" ]"));
    rest.remove_prefix(id.size());
    data::Map parameters;
    while (rest.starts_with(' ')) {
      rest.remove_prefix(1);
      const std::size_t equals = rest.find("=\"");
      if (equals == std::string_view::npos) return false;
      const std::string_view name = rest.substr(0, equals);
      std::string value;
      std::size_t i = equals + 2;
      for (; i < rest.size() && rest[i] != '"'; ++i) {
        const bool is_escaped = rest[i] == '\\' && i + 1 < rest.size() && (rest[i + 1] == '"' || rest[i + 1] == '\\' || rest[i + 1] == ']');
        value += rest[is_escaped ? ++i : i];
      }
      if (i == rest.size()) return false;
      rest.remove_prefix(i + 1);
      parameters.set(name, data::Value::text(value));
    }
    if (!rest.starts_with(']')) return false;
    rest.remove_prefix(1);
    data.set(id, data::Value::map(std::move(parameters)));
  }
  return true;
}

class SyslogFormat final : public codec::LogFormat {
 public:
  explicit SyslogFormat(const codec::DecodeOptions& options) : reads_events_(options.detects_layouts) {}
  [[nodiscard]] std::string_view name() const override { return "syslog"; }

  bool read(std::string_view line, codec::LogRecord& record) override {
    std::string_view rest = line;
    const int priority = take_priority(rest);
    static constexpr std::string_view version = "1 ";
    const bool is_new = priority >= 0 && rest.starts_with(version);
    if (is_new) rest.remove_prefix(version.size());
    if (!(is_new ? read_5424(rest, record) : read_3164(rest, priority >= 0, record))) return false;
    if (reads_events_ && !add_event_fields(record.fields().back().text, record)) return false;
    if (priority < 0) return true;
    record.add_integer("severity", priority % 8);
    record.add_integer("facility", priority / 8);
    return true;
  }

 private:
  /// Sysmon for Linux logs the XML of a Windows event. False: the message is such an event, but damaged.
  bool add_event_fields(std::string_view message, codec::LogRecord& record) {
    message.remove_prefix(std::min(message.find_first_not_of(' '), message.size()));
    if (!message.starts_with("<Event>") && !message.starts_with("<Event ")) return true;
    event_.begin(record, false);
    if (!windows::read_event_xml(message, event_, record).empty()) {
      if (message.find("Linux-Sysmon") == std::string_view::npos) return true;
      record.error =
          "the Sysmon event is malformed or truncated. Hint: raise the message size limit of the syslog daemon";
      return false;
    }
    const std::string_view logged = record.time;
    event_.finish();
    if (record.time.empty()) record.time = logged;
    return true;
  }

  static bool read_5424(std::string_view rest, codec::LogRecord& record) {
    const std::string_view time = codec::next_log_word(rest);
    if (time != "-") record.time = time;
    add_unless_nil(record, "host", codec::next_log_word(rest));
    add_unless_nil(record, "app", codec::next_log_word(rest));
    add_unless_nil(record, "pid", codec::next_log_word(rest));
    add_unless_nil(record, "msgid", codec::next_log_word(rest));
    data::Map data;
    if (!take_structured_data(rest, data)) return false;
    if (data.size() > 0) record.add_map("data", std::move(data));
    if (rest.starts_with(' ')) rest.remove_prefix(1);
    static constexpr std::string_view byte_order_mark = "\xef\xbb\xbf";
    if (rest.starts_with(byte_order_mark)) rest.remove_prefix(byte_order_mark.size());
    record.add_text("message", rest);
    return true;
  }

  static bool read_3164(std::string_view rest, bool has_priority, codec::LogRecord& record) {
    record.time = codec::take_log_time(rest);
    if (record.time.empty() && !has_priority) return false;
    std::string_view behind = rest;
    const std::string_view host = codec::next_log_word(behind);
    if (!record.time.empty() && !host.ends_with(':')) {
      record.add_text("host", host);
      rest = behind;
    }
    // `app[pid]: message` or `app: message`
    behind = rest;
    std::string_view tag = codec::next_log_word(behind);
    if (tag.size() > 1 && tag.ends_with(':')) {
      tag.remove_suffix(1);
      const std::size_t bracket = tag.find('[');
      record.add_text("app", tag.substr(0, bracket));
      if (bracket != std::string_view::npos && tag.ends_with(']'))
        record.add_value("pid", tag.substr(bracket + 1, tag.size() - bracket - 2));
      rest = behind;
    }
    record.add_text("message", rest);
    return true;
  }

  bool reads_events_;
  windows::FlatEvent event_;
};

bool is_syslog_line(std::string_view line) {
  std::string_view rest = line;
  const bool has_priority = take_priority(rest) >= 0;
  if (has_priority && rest.starts_with("1 ")) return true;
  const std::string_view time = codec::take_log_time(rest);
  if (time.empty()) return false;
  if (has_priority) return true;
  // A time as daemons write it, a host, and the program that speaks. Other logs have a level where the host would be.
  static constexpr std::string_view levels[] = {"TRACE", "DEBUG", "INFO", "WARN", "WARNING", "ERROR", "FATAL", "CRITICAL"};
  const std::string_view host = codec::next_log_word(rest), tag = codec::next_log_word(rest);
  const bool is_daemon_time = !codec::is_digit(time.front()) || time[10] == 'T';
  const bool is_name = tag.size() > 1 && tag.ends_with(':') && (tag.front() | 0x20) >= 'a' && (tag.front() | 0x20) <= 'z';
  return is_daemon_time && is_name && !rest.empty() && std::ranges::find(levels, host) == std::end(levels);
}

}  // namespace

codec::FormatDescriptor syslog_format() {
  return {.name = "syslog",
          .summary = "Syslog as in RFC 3164 and RFC 5424, and as daemons write it to files.",
          .detection = {.stage = codec::DetectionStage::first_line, .priority = 20, .matches = &is_syslog_line},
          .options = {codec::FormatOption::multiline},
          .make_parser = &codec::make_parser<SyslogFormat>};
}

}  // namespace varpulis::formats
