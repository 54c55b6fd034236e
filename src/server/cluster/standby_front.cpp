#include "server/cluster/standby_front.h"

#include "net/credentials.h"
#include "server/awaited.h"
#include "server/cluster/transport_policy.h"
#include "server/overview_json.h"
#include "server/request_limits.h"
#include "server/route.h"
#include "telemetry/metrics.h"

namespace varpulis::server {
namespace {

bool is_about_peers(const net::HttpRequest& request) {
  return (request.method == "GET" || request.method == "HEAD") &&
         (request.path == node::raft_metrics_path || request.path == raft_member_path ||
          request.path == raft_status_path);
}

/// The request has not been carried out, so any client may send it again.
net::HttpAnswer not_leader(std::string_view why) { return refusal(421, "not_leader", why, "Retry-After: 1\r\n"); }

}  // namespace

Result<std::unique_ptr<StandbyFront>> StandbyFront::open(net::Loop& loop, Clock& clock, const node::PeerWatch& peers,
                                                         Options options, Identity own) {
  std::unique_ptr<StandbyFront> front(new StandbyFront(loop, clock, peers, std::move(options), std::move(own)));
  VARPULIS_CHECK(front->listen(Route::state_body, "coordinator", "the leader"));
  front->start();
  return front;
}

void StandbyFront::look_after() {
  loop_.post([this] { static_cast<void>(follow_leader()); });
}

void StandbyFront::finish(std::int64_t limit) {
  const auto is_busy = [this](const auto& done) { loop_.post([this, done] { done(http_->busy() > 0); }); };
  loop_.post([this] {
    http_->stop_accepting();
    proxy_->end_streams();
  });
  for (const std::int64_t end = clock_.now() + limit; awaited<bool>(is_busy) && clock_.now() < end;)
    static_cast<void>(clock_.wait_until(clock_.now() + 5 * ns_per_ms));
}

std::string StandbyFront::follow_leader() {
  const node::PeerStanding standing = peers_.standing();
  const Secret secret(peers_.secret());
  const bool is_elsewhere = standing.holder && standing.holder->url != standing.own.url && !secret.empty();
  if (const std::string url = is_elsewhere ? standing.holder->url : std::string(); url != leader_url_) {
    leader_url_ = url;
    Result<net::HttpUrl> parsed = net::HttpUrl::parse(url);
    if (parsed) parsed->server.use(own_.leader_tls);
    proxy_->lead_to(parsed ? std::optional(parsed->server) : std::nullopt, secret);
  }
  if (is_elsewhere && standing.has_leader()) return {};
  if (standing.holder)
    return fmt::format(
        "coordinator {} is still taking over as leader or is not responding. Hint: retry in a few seconds",
        standing.holder->name);
  return "this coordinator knows of no leader. Hint: retry, or use another coordinator; leader election requires a "
         "majority of the coordinators "
         "to be running and connected";
}

std::optional<net::HttpAnswer> StandbyFront::check(const net::HttpRequest& request) {
  if (std::optional<net::HttpAnswer> rejected = check_transport(request)) return rejected;
  if (is_own_probe(request)) return options_.has_probes_alone ? std::nullopt : check_probe(request, options_.key);
  if (is_about_peers(request)) return std::nullopt;
  if (options_.has_probes_alone)
    return refusal(404, "not_found",
                   "there is no such path. Hint: this port serves only health checks and metrics; send the request to "
                   "the API port (--port)");
  return proxy_->take_seat(request, body_bytes_max(request));
}

std::size_t StandbyFront::body_bytes_max(const net::HttpRequest& request) {
  // Of a path that is none the leader's answer is to be read.
  const Route* const route = find_route(request.method, request.path, true).route;
  return route == nullptr ? Route::small_body : route->body_bytes_max;
}

void StandbyFront::handle(std::uint64_t number, net::HttpRequest&& request) {
  if (is_own_probe(request) || is_about_peers(request)) return http_->answer(number, probe(request));
  if (const std::string why = follow_leader(); !why.empty()) return http_->answer(number, not_leader(why));
  const std::string_view shown = request.headers[proxy_key_header];
  // Two that each take the other for the leader would pass it to and fro.
  if (!shown.empty() && net::is_same_secret(shown, peers_.secret()))
    return http_->answer(number, not_leader("the leader has changed. Hint: retry"));
  const bool is_from_worker = !options_.key.empty() && options_.key.matches(shown);
  proxy_->pass_on(number, request,
                  is_from_worker
                      ? std::string(request.headers[client_address_header])
                      : client_address(request.peer, request.headers.all("X-Forwarded-For"), options_.proxies));
}

net::HttpAnswer StandbyFront::probe(const net::HttpRequest& request) {
  if (request.path == node::raft_metrics_path) return {.status = 200, .body = raft_metrics_json(&peers_)};
  if (request.path == raft_status_path) return {.status = 200, .body = raft_status_json(&peers_)};
  if (request.path == raft_member_path) return {.status = 200, .body = peers_.card()};
  if (request.path == "/metrics") {
    return metrics_answer({.version = options_.version,
                           .now = {},
                           .usage = os::process_usage(),
                           .clock_jumps = clock_.jumps(),
                           .peers = measure_peers(&peers_, peers_.standing().health)});
  }
  JsonObject text;
  if (request.path == "/health/live") return {.status = 200, .body = text.set("status", "ok").text()};
  if (request.path == "/health/started") return {.status = 200, .body = text.set("status", "started").text()};
  auto why = ends_soon_ ? hosting::Cause{"not_serving", "the coordinator is shutting down"}
                        : hosting::Cause{"no_leader", follow_leader()};
  if (why.empty()) why = peers_.standing().health.reason_at(request.path);
  if (request.path == "/health") {
    const bool is_well = why.empty() && peers_.standing().own.trouble.empty();
    text.set("status", is_well ? "up" : "degraded").set("role", "standby").set("version", options_.version);
    return {.status = 200, .body = text.set("uptime_seconds", (clock_.now() - own_.started_at) / ns_per_s).text()};
  }
  text.set("status", why.empty() ? "ready" : "not_ready").set("role", "standby");
  return {.status = why.empty() ? 200 : 503, .body = add_cause(text, why, "reason").text()};
}

}  // namespace varpulis::server
