// `cri`: the field `line`, as `lines` has it, and the members of a text that is JSON or logfmt.
#include "codec/decoder.h"
#include "codec/json_scanner.h"
#include "codec/padding.h"
#include "formats/cri/cri_line.h"
#include "formats/logfmt/logfmt.h"
#include "formats/shared/log/log_format.h"

namespace varpulis::formats {
namespace {

class CriFormat final : public codec::LogFormat {
 public:
  explicit CriFormat(const codec::DecodeOptions& options) : limits_(options.limits) {}
  [[nodiscard]] std::string_view name() const override { return "lines"; }
  [[nodiscard]] bool has_partial_lines() const override { return true; }

  bool read(std::string_view line, codec::LogRecord& record) override {
    if (const std::optional<codec::CriLine> parts = codec::cri_line(line)) {
      const bool has_members =
          parts->text.starts_with('{') ? read_json(parts->text, record) : read_if_logfmt(parts->text, record);
      if (!has_members) record.clear();
    }
    record.set_first("line", line);
    record.time = codec::time_in_front_of(line);
    return true;
  }

 private:
  /// False: the text is not a JSON object.
  bool read_json(std::string_view text, codec::LogRecord& record) {
    json_ = text;
    codec::pad(json_);
    codec::JsonScanner scanner(limits_, record.counts);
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

  bool read_member(codec::JsonScanner& scanner, std::string_view text, codec::LogRecord& record) const {
    codec::JsonScanner::Text key;
    if (*scanner.at++ != '"' || !scanner.text(key)) return false;
    const std::string_view field = record.keep(std::string(key.view));
    scanner.skip_space();
    if (*scanner.at++ != ':') return false;
    scanner.skip_space();
    const auto begin = static_cast<std::size_t>(scanner.at - json_.data());
    if (*scanner.at == '"') {
      ++scanner.at;
      codec::JsonScanner::Text value;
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

  codec::EventLimits limits_;
  std::string json_;  // the text, padded for the scanner
};

}  // namespace

codec::FormatDescriptor cri_format() {
  return {.name = "cri",
          .summary = "Container logs of containerd and CRI-O. Partial lines are joined; JSON and logfmt become fields.",
          .detection = {.stage = codec::DetectionStage::plain_log,
                        .matches = [](std::string_view line) { return codec::cri_line(line).has_value(); }},
          .is_plain_text = true,
          .make_parser = &codec::make_parser<CriFormat>};
}

}  // namespace varpulis::formats
