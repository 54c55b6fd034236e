#pragma once
// `--metrics ADDRESS`: the numbers of a run over HTTP.
#include <memory>
#include <string>
#include <string_view>

#include "telemetry/program_numbers.h"

namespace varpulis::app {

/// Answers `GET /metrics` and `GET /health`. The run gives it new numbers between two steps, when a client has asked for them.
class MetricsServer {
 public:
  MetricsServer() = default;
  MetricsServer(const MetricsServer&) = delete;
  MetricsServer& operator=(const MetricsServer&) = delete;
  virtual ~MetricsServer() = default;
  /// Whether it is `9090`, on this machine alone, or `ADDRESS:PORT`.
  [[nodiscard]] static Result<void> check_address(std::string_view address);
  /// Errors: the address is taken, or not ours.
  [[nodiscard]] static Result<std::unique_ptr<MetricsServer>> open(std::string_view address);

  /// `http://127.0.0.1:9090/metrics`
  [[nodiscard]] virtual std::string url() const = 0;
  /// No request is answered before.
  virtual void start(telemetry::ProgramNumbers numbers) = 0;
  [[nodiscard]] virtual bool is_asked() const = 0;
  virtual void give(telemetry::ProgramNumbers numbers) = 0;
};

}  // namespace varpulis::app
