#include "server/request_reports.h"

#include <algorithm>

#include "base/time.h"
#include "telemetry/access_log.h"

namespace varpulis::server {
namespace {

constexpr std::size_t id_bytes_max = 128;
constexpr int server_fault = 500;

/// Whether it can stand in a header and a log.
bool is_plain(std::string_view id) {
  const auto may_be_in_id = [](char c) { return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '-' || c == '_' || c == '.'; };
  return !id.empty() && id.size() <= id_bytes_max && std::ranges::all_of(id, may_be_in_id);
}

}  // namespace

std::string RequestReports::Report::headers() const {
  std::string text = fmt::format("X-Request-Id: {}\r\n", id);
  // As the W3C has it in "Trace Context Level 2".
  if (span.is_recorded()) text += fmt::format("traceresponse: {}\r\n", span.context()->trace_parent());
  return text;
}

void RequestReports::tell(telemetry::Log* log, telemetry::Tracer* tracer) {
  log_ = log;
  tracer_ = tracer;
}

/// What the client calls its request, or its trace; else a name of ours.
std::string RequestReports::id_of(const net::HttpRequest& request, const telemetry::TraceContext* trace) {
  const std::string_view given = request.headers["X-Request-Id"];
  if (is_plain(given)) return std::string(given);
  return trace == nullptr ? next_id() : telemetry::text(trace->trace_id);
}

std::unique_ptr<RequestReports::Report> RequestReports::begin(const net::HttpRequest* request, std::string_view peer, std::string_view route) {
  auto report = std::make_unique<Report>();
  report->peer = peer;
  report->route = route;
  report->begun = clock_.now();
  if (request == nullptr) {
    report->id = next_id();
    return report;
  }
  report->method = request->method;
  report->path = request->path;
  const std::optional<telemetry::TraceContext> caller = telemetry::read_trace_context(request->headers["traceparent"], request->headers["tracestate"]);
  report->id = id_of(*request, caller ? &*caller : nullptr);
  if (tracer_ == nullptr) return report;
  // Paths have ids in them: traces are told apart by what they ask for.
  report->span = tracer_->begin(fmt::format("{} {}", request->method, route.empty() ? "_other" : route), telemetry::SpanKind::server, caller ? &*caller : nullptr, true);
  if (report->span.is_recorded()) {
    report->span.set("http.request.method", request->method);
    report->span.set("url.path", request->path);
    report->span.set("client.address", peer);
    report->span.set("http.request.header.x-request-id", report->id);
    if (!route.empty()) report->span.set("http.route", route);
  }
  return report;
}

void RequestReports::end(Report& report, int status) {
  const double seconds = static_cast<double>(clock_.now() - report.begun) / static_cast<double>(ns_per_s);
  {
    const MutexLock lock(mutex_);
    counts_.add(report.route, report.method, status, seconds);
  }
  const bool is_probe = report.route == "/ready" || report.route.starts_with("/health");
  if (log_ != nullptr) {
    telemetry::log_request(*log_,
                           {.method = report.method, .path = report.path, .status = status, .latency_ms = seconds * 1'000, .remote = report.peer, .request_id = report.id, .is_probe = is_probe},
                           report.span.context());
  }
  report.span.set("http.response.status_code", std::int64_t{status});
  if (status >= server_fault && !is_probe) report.span.fail(fmt::format("HTTP status {}", status));
  report.span.end();
}

telemetry::RequestCounts RequestReports::counts() const {
  const MutexLock lock(mutex_);
  return counts_;
}

}  // namespace varpulis::server
