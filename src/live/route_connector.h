#pragma once
// Opens the ends of routes. The driver implements it, because it has the network.

#include "catalog/sink.h"
#include "catalog/source.h"

namespace varpulis::live {

/// Takes the records of route_records.h.
class RouteSink : public catalog::Sink {
 public:
  /// Connects, unless it is connected. A reload opens a second sink that is never started.
  [[nodiscard]] virtual Result<void> start() = 0;
  /// All output so far was written. `has_backlog`: the pipeline has more input, so the receiver's merge must wait.
  virtual void end_step(bool has_backlog) = 0;
  /// The rows among the records that make_durable() has counted.
  [[nodiscard]] virtual std::uint64_t durable_rows() const = 0;
};

/// Thread-safe. The settings are those that with_routes() has added to a plan.
class RouteConnector {
 public:
  virtual ~RouteConnector() = default;
  [[nodiscard]] virtual std::unique_ptr<catalog::Source> open_source(const catalog::ConnectorSettings& settings) = 0;
  /// `is_current` is called on any thread. While it is false, the pipeline may have unprocessed input, and the receiver
  /// holds its idle clock.
  [[nodiscard]] virtual std::unique_ptr<RouteSink> open_sink(const catalog::ConnectorSettings& settings,
                                                             std::function<bool()> is_current) = 0;
};

}  // namespace varpulis::live
