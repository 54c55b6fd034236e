#include "server/cluster/worker_front.h"

#include "base/json_writer.h"
#include "cluster/tasks/task_service.h"
#include "cluster/transport/http_link.h"
#include "net/post_and_wait.h"
#include "server/cluster/data_path.h"
#include "server/cluster/transport_policy.h"
#include "server/measurements.h"
#include "server/origin.h"
#include "server/overview_json.h"
#include "server/request_limits.h"
#include "server/route.h"

namespace varpulis::server {
namespace {

bool is_call(const net::HttpRequest& request) { return request.path.starts_with(cluster::calls_path); }

}  // namespace

Result<std::unique_ptr<WorkerFront>> WorkerFront::open(net::Loop& loop, Clock& clock, const hosting::Worker& worker,
                                                       Options options, Identity own) {
  std::unique_ptr<WorkerFront> front(new WorkerFront(loop, clock, worker, std::move(options), std::move(own)));
  VARPULIS_CHECK(front->listen(2 * Route::state_body, "worker", "its coordinator"));
  *front->answering_ = front->http_.get();
  return front;
}

WorkerFront::~WorkerFront() {
  stop();
  close();
}

void WorkerFront::stop() {
  net::post_and_wait(loop_, [this] { *answering_ = nullptr; });
}

net::HttpHandler* WorkerFront::direct() const {
  DataPath* const data_path = data_path_;
  return data_path == nullptr || options_.has_probes_alone ? nullptr : &data_path->server();
}

void WorkerFront::refusing(const net::HttpRequest* request, std::string_view peer, net::HttpAnswer& answer) {
  if (net::HttpHandler* const handler = direct()) handler->refusing(request, peer, answer);
}

// The proxy and the data path each ignore the requests of the other.
void WorkerFront::drained(std::uint64_t number) {
  Front::drained(number);
  if (net::HttpHandler* const handler = direct()) handler->drained(number);
}

void WorkerFront::gone(std::uint64_t number) {
  Front::gone(number);
  if (net::HttpHandler* const handler = direct()) handler->gone(number);
}

void WorkerFront::message(std::uint64_t number, std::string_view text) {
  Front::message(number, text);
  if (direct() != nullptr && *answering_ != nullptr) direct()->message(number, text);
}

void WorkerFront::lead_to(net::Address coordinator) {
  loop_.post([this, coordinator = std::move(coordinator)] { proxy_->lead_to(coordinator, options_.key); });
}

void WorkerFront::prepare_close() {
  ends_soon_ = true;
  loop_.post([this] { proxy_->end_streams(); });
  if (direct() != nullptr) data_path_.load()->server().end_streams("the worker is shutting down");
}

std::optional<net::HttpAnswer> WorkerFront::check(const net::HttpRequest& request) {
  if (std::optional<net::HttpAnswer> rejected = check_transport(request)) return rejected;
  if (is_own_probe(request)) return options_.has_probes_alone ? std::nullopt : check_probe(request, options_.key);
  if (options_.has_probes_alone)
    return refusal(404, "not_found",
                   "there is no such path. Hint: this port serves only health checks and metrics; send the request to "
                   "the API port (--port)");
  if (!is_call(request)) {
    const bool is_direct = direct() != nullptr && data_path_.load()->serves(request);
    return is_direct ? direct()->check(request) : proxy_->take_seat(request, Route::large_body);
  }
  if (!own_.token.matches(request.headers[cluster::token_header]))
    return refusal(
        401, "invalid_token",
        "invalid worker token: the request was meant for another worker process. Hint: if this persists, check "
        "that each worker has its own --advertise-address");
  *request.seat = answering_;
  return std::nullopt;
}

std::size_t WorkerFront::body_bytes_max(const net::HttpRequest& request) {
  if (is_call(request)) return SIZE_MAX;
  if (is_own_probe(request)) return 0;
  return proxy_->has_seated(request) ? Route::large_body : direct()->body_bytes_max(request);
}

void WorkerFront::handle(std::uint64_t number, net::HttpRequest&& request) {
  if (is_own_probe(request)) return http_->answer(number, probe(request));
  const cluster::CallService* const calls = calls_;
  if (*answering_ == nullptr || (is_call(request) && calls == nullptr))
    return http_->answer(
        number, refusal(503, "unavailable", "the worker is starting or shutting down. Hint: retry in a few seconds",
                        "Retry-After: 1\r\n"));
  if (!is_call(request) && !proxy_->has_seated(request) && data_path_.load()->has_valid_snapshot())
    return direct()->handle(number, std::move(request));
  if (!is_call(request))
    return proxy_->pass_on(number, request,
                           client_address(request.peer, request.headers.all("X-Forwarded-For"), options_.proxies));
  const auto reply = [&loop = loop_, answering = answering_, number](std::string bytes) {
    loop.post([answering, number, bytes = std::move(bytes)]() mutable {
      if (*answering != nullptr)
        (*answering)->answer(number, {.body = std::move(bytes), .content_type = "application/octet-stream"});
    });
  };
  if (!calls->serve(request.path.substr(cluster::calls_path.size()), request.body, reply))
    http_->answer(
        number, refusal(404, "not_found",
                        fmt::format("this worker's release ({}) does not support the request. Hint: upgrade the worker",
                                    options_.version)));
}

net::HttpAnswer WorkerFront::probe(const net::HttpRequest& request) const {
  const auto answer = [](int status, const JsonObject& text) { return net::HttpAnswer{status, text.text()}; };
  const cluster::CallService* const calls = calls_;
  if (request.path == "/metrics") return metrics();
  if (request.path == "/health/live") return answer(200, JsonObject().set("status", "ok"));
  if (request.path == "/health/started")
    return answer(calls != nullptr ? 200 : 503, JsonObject().set("status", calls != nullptr ? "started" : "starting"));
  const bool is_full = worker_.shortage().disk.has_value();
  JsonObject text;
  if (request.path == "/health") {
    const bool is_heard = calls != nullptr && calls->agent.trouble().empty();
    text.set("status", is_heard && !is_full ? "healthy" : "degraded")
        .set("role", "worker")
        .set("worker_id", own_.id)
        .set("version", options_.version);
    return answer(200, text.set("uptime_seconds", (clock_.now() - started_at_) / ns_per_s)
                           .set("reaches_coordinator", is_heard)
                           .set("direct_ingestion", calls != nullptr && data_path_.load()->has_valid_snapshot())
                           .set("remote_tasks", calls != nullptr ? calls->tasks->sessions() : 0)
                           .set("pipelines", worker_.report().size()));
  }
  hosting::Cause reason;
  if (calls == nullptr) reason = {"not_serving", "the worker has not registered with a coordinator yet"};
  else if (ends_soon_) reason = {"not_serving", "the worker is shutting down"};
  else if (is_full) reason = {"disk_full", "the disk of --state-dir is full"};
  text.set("status", reason.empty() ? "ready" : "not_ready");
  return answer(reason.empty() ? 200 : 503, add_cause(text, reason, "reason"));
}

net::HttpAnswer WorkerFront::metrics() const {
  telemetry::ProcessNumbers process{.version = options_.version,
                                    .now = {},
                                    .usage = os::process_usage(),
                                    .server = telemetry::ServerNumbers(),
                                    .clock_jumps = clock_.jumps()};
  if (DataPath* const data_path = data_path_) {
    const Services& services = data_path->services();
    process.server->requests = services.reports.counts();
    process.server->websocket_connections = services.sockets;
    process.server->connections = services.connections.numbers();
  }
  add_machine(process, worker_.own_numbers(), clock_.now());
  return metrics_answer(process);
}

}  // namespace varpulis::server
