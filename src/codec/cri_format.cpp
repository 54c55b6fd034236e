// `cri`: the field `line`, as `lines` has it, and the members of a text that is JSON or logfmt.
#include "codec/cri_line.h"
#include "codec/json_scanner.h"
#include "codec/log_format.h"
#include "codec/padding.h"

namespace varpulis::codec {
namespace {

class CriFormat final : public LogFormat {
 public:
  explicit CriFormat(const EventLimits& limits) : limits_(limits) {}
  [[nodiscard]] std::string_view name() const override { return "lines"; }
  [[nodiscard]] bool has_partial_lines() const override { return true; }

  bool read(std::string_view line, LogRecord& record) override {
    if (const std::optional<CriLine> parts = cri_line(line)) {
      const bool has_members = parts->text.starts_with('{')
                                   ? read_json(parts->text, record)
                                   : is_logfmt_line(parts->text) && logfmt_->read(parts->text, record);
      if (!has_members) record.clear();
    }
    record.set_first("line", line);
    record.time = time_in_front_of(line);
    return true;
  }

 private:
  /// False: the text is not a JSON object.
  bool read_json(std::string_view text, LogRecord& record) {
    json_ = text;
    pad(json_);
    JsonScanner scanner(limits_, record.counts);
    scanner.accepts_not_finite = true;
    scanner.at = json_.data();
    do {
      ++scanner.at;
      scanner.skip_space();
      if (!read_member(scanner, text, record)) return false;
      scanner.skip_space();
    } while (*scanner.at == ',');
    record.counts.values_not_finite = scanner.not_finite_count();
    return *scanner.at == '}' && scanner.at + 1 == json_.data() + text.size();
  }

  bool read_member(JsonScanner& scanner, std::string_view text, LogRecord& record) const {
    JsonScanner::Text key;
    if (*scanner.at++ != '"' || !scanner.text(key)) return false;
    const std::string_view field = record.keep(std::string(key.view));
    scanner.skip_space();
    if (*scanner.at++ != ':') return false;
    scanner.skip_space();
    const auto begin = static_cast<std::size_t>(scanner.at - json_.data());
    if (*scanner.at == '"') {
      ++scanner.at;
      JsonScanner::Text value;
      if (!scanner.text(value)) return false;
      record.add_decoded(field, std::string(value.view));
      return true;
    }
    data::Value value;
    if (!scanner.value(value, 1)) return false;
    record.add_json(field, text.substr(begin, static_cast<std::size_t>(scanner.at - json_.data()) - begin),
                    std::move(value));
    return true;
  }

  EventLimits limits_;
  std::unique_ptr<LogFormat> logfmt_ = make_logfmt_format();
  std::string json_;  // the text, padded for the scanner
};

}  // namespace

std::optional<CriLine> cri_line(std::string_view line) {
  static constexpr std::size_t time_bytes_min = 20, stream_bytes = 8;
  const std::size_t time_end = line.find(' ');
  if (time_end == std::string_view::npos || time_end < time_bytes_min || line[10] != 'T') return std::nullopt;
  const std::string_view stream = line.substr(time_end, stream_bytes);
  if ((stream != " stdout " && stream != " stderr ") || time_in_front_of(line).size() != time_end) return std::nullopt;
  const std::size_t tag = time_end + stream_bytes;
  if (tag == line.size() || (line[tag] != 'F' && line[tag] != 'P') || (tag + 1 < line.size() && line[tag + 1] != ' '))
    return std::nullopt;
  return CriLine{.stream = stream == " stderr " ? 1U : 0U,
                 .is_partial = line[tag] == 'P',
                 .prefix = line.substr(0, tag + 1),
                 .text = line.substr(std::min(tag + 2, line.size()))};
}

std::unique_ptr<LogFormat> make_cri_format(const EventLimits& limits) { return std::make_unique<CriFormat>(limits); }

}  // namespace varpulis::codec
