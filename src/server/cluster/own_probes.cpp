#include "server/cluster/own_probes.h"

#include "server/call.h"
#include "telemetry/metrics.h"

namespace varpulis::server {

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
                 "the metrics of this machine need the key of the cluster; those of pipelines are at the coordinator "
                 "that leads");
}

net::HttpAnswer metrics_answer(const telemetry::ProcessNumbers& process) {
  return {.body = telemetry::metrics_text({}, process),
          .headers = {},
          .content_type = "text/plain; version=0.0.4; charset=utf-8"};
}

}  // namespace varpulis::server
