#include "server/cluster/front.h"

#include "server/call.h"
#include "server/end_http.h"
#include "telemetry/metrics.h"

namespace varpulis::server {

Result<void> Front::listen(std::size_t body_limit, std::string_view role, std::string_view target) {
  constexpr std::size_t connections_max = 1024;
  const net::HttpServer::Options http{.address = options_.address,
                                      .connections_max = connections_max + options_.direct_connections_max,
                                      .makes_room = true,
                                      .body_bytes_max = body_limit};
  VARPULIS_TRY(http_, net::HttpServer::open(loop_, http, *this));
  proxy_ = std::make_unique<Proxy>(loop_, *http_, role, target);
  return {};
}

void Front::close() {
  if (proxy_) proxy_->close();
  end_http(http_);
}

bool is_own_probe(const net::HttpRequest& request) {
  constexpr std::array<std::string_view, 6> paths{"/health",       "/health/live", "/health/started",
                                                  "/health/ready", "/ready",       "/metrics"};
  return (request.method == "GET" || request.method == "HEAD") && std::ranges::find(paths, request.path) != paths.end();
}

std::optional<net::HttpAnswer> check_probe(const net::HttpRequest& request, const Secret& key) {
  constexpr std::string_view bearer = "Bearer ";
  const std::string_view authorization = request.headers["Authorization"];
  if (request.path != "/metrics" || key.empty() || key.matches(request.headers["x-api-key"]) ||
      key.matches(request.headers["x-admin-key"]) ||
      (authorization.starts_with(bearer) && key.matches(authorization.substr(bearer.size()))))
    return std::nullopt;
  return refusal(401, "invalid_api_key",
                 "missing or invalid API key. Hint: use the cluster's key for this node's metrics; pipeline metrics "
                 "are served by the leader");
}

net::HttpAnswer metrics_answer(const telemetry::ProcessNumbers& process) {
  return {.body = telemetry::metrics_text({}, process), .content_type = "text/plain; version=0.0.4; charset=utf-8"};
}

}  // namespace varpulis::server
