#pragma once
// What a server tells its operator, beside Prometheus: its log, and what a collector of OpenTelemetry gets.
#include <memory>
#include <optional>
#include <string_view>
#include <vector>

#include "apps/varpulis/cli/command_table.h"
#include "apps/varpulis/cli/session.h"
#include "apps/varpulis/server/server_log_writer.h"
#include "base/clock.h"
#include "net/loop.h"
#include "server/services.h"
#include "telemetry/exporter.h"
#include "telemetry/log.h"
#include "telemetry/tracer.h"

namespace varpulis::app {

[[nodiscard]] std::vector<Option> telemetry_options();

class ServerTelemetry {
 public:
  /// All outlive it. Errors: a filter that is none, variables of OpenTelemetry that are wrong.
  [[nodiscard]] static Result<std::unique_ptr<ServerTelemetry>> open(const Invocation& invocation, Session& session, Clock& clock, net::Loop& loop,
                                                                     const tenancy::Chance& chance);
  /// After the last records have left, or a little time.
  ~ServerTelemetry();
  ServerTelemetry(const ServerTelemetry&) = delete;
  ServerTelemetry& operator=(const ServerTelemetry&) = delete;

  [[nodiscard]] telemetry::Log& log() { return *log_; }
  /// Another level from now on. Errors: it is none, and the old one stays.
  [[nodiscard]] Result<void> change(const Invocation& invocation);
  /// The server tells it of requests, and its numbers now and then.
  void watch(server::Services& services);
  /// Hands the numbers to the collector, if there is one and it is time for them.
  void look_after(server::Services& services);
  /// Returns once the log is written.
  void flush() { writer_->flush(); }
  /// Returns once the last records have left, too, or after a little time.
  void finish();

 private:
  explicit ServerTelemetry(Clock& clock) : clock_(clock) {}

  Clock& clock_;
  std::unique_ptr<LogWriter> writer_;
  std::unique_ptr<telemetry::Exporter> exporter_;  // null: there is no collector
  std::unique_ptr<telemetry::Tracer> tracer_;
  std::unique_ptr<telemetry::Log> log_;
  std::int64_t metrics_interval_ = 0, metrics_at_ = 0;
};

}  // namespace varpulis::app
