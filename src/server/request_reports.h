#pragma once
// What is told of each request: a line of the log, a span of its trace, numbers for metrics.
#include <atomic>
#include <memory>
#include <string>
#include <string_view>

#include <fmt/format.h>

#include "base/clock.h"
#include "base/mutex.h"
#include "net/http_server.h"
#include "telemetry/log.h"
#include "telemetry/request_counts.h"
#include "telemetry/tracer.h"

namespace varpulis::server {

/// Any thread.
class RequestReports {
 public:
  /// One request, until its answer.
  struct Report {
    std::string method, path, peer, id;
    std::string_view route;  // as in the table of routes; empty: there is none
    std::int64_t begun = 0;
    telemetry::Span span;

    /// For the answer: how its client finds it again.
    [[nodiscard]] std::string headers() const;
  };

  /// `clock` outlives it. `prefix` tells the ids of this process from those of others.
  RequestReports(Clock& clock, std::string prefix) : clock_(clock), prefix_(std::move(prefix)) {}
  /// Where requests are reported. Both outlive the last one. Before the first.
  void tell(telemetry::Log* log, telemetry::Tracer* tracer);

  /// `request` as it came; its parts may go after the call. Null: not even its headers have come.
  [[nodiscard]] std::unique_ptr<Report> begin(const net::HttpRequest* request, std::string_view peer, std::string_view route);
  /// It was answered.
  void end(Report& report, int status);

  [[nodiscard]] telemetry::RequestCounts counts() const;

 private:
  [[nodiscard]] std::string id_of(const net::HttpRequest& request, const telemetry::TraceContext* trace);
  [[nodiscard]] std::string next_id() { return fmt::format("{}-{}", prefix_, ++last_); }

  Clock& clock_;
  const std::string prefix_;
  std::atomic<std::uint64_t> last_ = 0;
  telemetry::Log* log_ = nullptr;
  telemetry::Tracer* tracer_ = nullptr;
  mutable Mutex mutex_;
  telemetry::RequestCounts counts_ VARPULIS_GUARDED_BY(mutex_);
};

}  // namespace varpulis::server
