#pragma once
// Hands traces, logs and metrics to a collector of OpenTelemetry (OTLP over HTTP, in JSON).
#include <chrono>
#include <functional>
#include <memory>
#include <span>
#include <string_view>

#include "base/clock.h"
#include "net/loop.h"
#include "telemetry/otlp_settings.h"
#include "telemetry/process_numbers.h"
#include "telemetry/program_numbers.h"
#include "telemetry/record.h"

namespace varpulis::telemetry {

/// No caller waits for the collector: records go into bounded queues, from which the network thread sends them. What
/// finds no room is counted as lost.
class Exporter final : public RecordSink {
 public:
  static constexpr std::chrono::seconds metrics_interval{60};  // for the caller of add_metrics()

  /// `clock` is asked on all threads; `tell` is called on the network thread, with a sentence about trouble or its end. All but the settings outlive
  /// the exporter.
  Exporter(net::Loop& loop, const OtlpSettings& settings, std::string_view version, Clock& clock, std::function<void(std::string_view)> tell);
  /// Not on the network thread. What was not sent is lost: finish() comes first.
  ~Exporter();
  Exporter(const Exporter&) = delete;
  Exporter& operator=(const Exporter&) = delete;

  void add(SpanRecord&& span) override;
  void add(LogRecord&& line) override;
  /// Any thread, which makes the messages. They replace those that are not sent yet.
  void add_metrics(std::span<const ProgramNumbers> programs, const ProcessNumbers& process);

  /// Sends what is there, for `limit` at most, and then tells how much was left. Not on the network thread; nothing is added afterwards.
  void finish(std::chrono::milliseconds limit);
  /// Any thread. For ProcessNumbers.
  [[nodiscard]] std::vector<ExportNumbers> numbers() const;

 private:
  struct Work;
  std::unique_ptr<Work> work_;
};

}  // namespace varpulis::telemetry
