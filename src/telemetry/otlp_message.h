#pragma once
// Messages of the OpenTelemetry protocol (OTLP 1), in its JSON encoding.
#include <span>
#include <string>
#include <vector>

#include "telemetry/process_numbers.h"
#include "telemetry/program_numbers.h"
#include "telemetry/record.h"

namespace varpulis::telemetry {

/// A request to a collector.
struct OtlpMessage {
  std::string body;
  std::size_t records = 0;  // spans, lines, or values of metrics in it
};

/// The attributes of the sending process: in all messages.
class OtlpResource {
 public:
  explicit OtlpResource(std::span<const Attribute> attributes, std::string_view version);
  /// Puts `content`, members of the object `scope`, into a message. `kind` is Spans, Logs or Metrics.
  [[nodiscard]] std::string message(std::string_view kind, std::string_view content) const;

 private:
  std::string resource_, scope_;
};

[[nodiscard]] OtlpMessage spans_message(const OtlpResource& resource, std::span<const SpanRecord> spans);
[[nodiscard]] OtlpMessage logs_message(const OtlpResource& resource, std::span<const LogRecord> lines);

/// About when numbers were taken: ns since 1970.
struct OtlpTimes {
  std::int64_t begin = 0;  // of counting
  std::int64_t now = 0;
};
inline constexpr std::size_t metrics_bytes_max = std::size_t{2} << 20U;  // of a message, about; collectors refuse long ones
/// All metrics, in as many messages as they need.
[[nodiscard]] std::vector<OtlpMessage> metrics_messages(const OtlpResource& resource, std::span<const ProgramNumbers> programs,
                                                        const ProcessNumbers& process, OtlpTimes times);

/// `"attributes":[...]`
void append_otlp_attributes(std::string& out, std::span<const Attribute> attributes);

}  // namespace varpulis::telemetry
