// console: lines on standard output, for looking at events.
#include "base/time.h"
#include "connect/loaded_lookup.h"
#include "connect/parameters.h"
#include "data/text.h"
#include "formats/json/json_writer.h"

namespace varpulis::connect {
namespace {

using catalog::SinkAnswer;

/// Shows each row as `[12:00:00] Type | {"field": Int(1)}`, or as a JSON line.
class ConsoleSink final : public catalog::Sink {
 public:
  ConsoleSink(bool as_json, catalog::SinkHost host) : host_(std::move(host)) {
    if (as_json) json_ = codec::make_json_lines_writer();
  }
  void encode(const data::Rows& rows, std::size_t begin, std::size_t count, std::string& lines) override {
    if (json_) return json_->write(rows, begin, count, lines);
    for (std::size_t i = begin; i < begin + count; ++i) {
      const CivilTime time = civil_time(rows.time(i));
      lines += fmt::format("[{:02}:{:02}:{:02}] {} | ", time.hour, time.minute, time.second, rows.type_of(i));
      data::append_debug(lines, data::Value::map(data::row_as_map(*rows.batch, rows.row(i))));
      lines += '\n';
    }
  }
  Result<SinkAnswer> write(const catalog::SinkRecords& records) override {
    host_.show(records.lines);
    shown_ += records.count;
    return SinkAnswer{.taken = records.count};
  }
  Result<std::uint64_t> make_durable() override { return shown_; }

 private:
  catalog::SinkHost host_;
  std::unique_ptr<codec::OutputWriter> json_;  // null: as text
  std::uint64_t shown_ = 0;
};

constexpr catalog::SinkSupport sinks = {
    .target = [](const catalog::ConnectorSettings&) { return std::string(); },
    .open = [](const catalog::ConnectorSettings& settings, const catalog::SinkHost& host) -> Result<std::unique_ptr<catalog::Sink>> {
      return std::unique_ptr<catalog::Sink>(std::make_unique<ConsoleSink>(text_of(settings, "format") == "json", host));
    },
    .batch_bytes = 0,
    .delivery = [](const catalog::ConnectorSettings&) { return catalog::Delivery::unconfirmed; },
    .check = [](const catalog::ConnectorSettings& settings) -> Result<void> {
      const std::string_view format = text_of(settings, "format");
      if (format.empty() || format == "text" || format == "json") return {};
      return Error(ErrorCode::invalid_argument,
                   fmt::format(R"(`format` must be "text" or "json" for a console, got "{}")", format));
    },
};

}  // namespace

using catalog::ParameterKind;

catalog::ConnectorDescriptor console_connector() {
  return {
      .name = "console",
      .parameters = {sink_only("topic", ParameterKind::text, "Accepted but ignored."),
                     sink_only("format", ParameterKind::text, "Output format: text or json. Default: text.")},
      .summary = "Prints events to standard output, one per line.",
      .example = "connector Screen = console()",
      .is_source = false,
      .sinks = &sinks,
      .local = true,
      .test = [](const catalog::ConnectorSettings&, catalog::ConnectorUse) -> Result<std::string> {
        return std::string("standard output");
      },
  };
}

}  // namespace varpulis::connect
