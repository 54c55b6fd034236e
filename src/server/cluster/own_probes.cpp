#include "server/cluster/own_probes.h"

#include "net/credentials.h"
#include "server/call.h"
#include "telemetry/metrics.h"

namespace varpulis::server {

bool is_own_probe(const net::HttpRequest& request) {
  constexpr std::array<std::string_view, 6> paths{"/health",       "/health/live", "/health/started",
                                                  "/health/ready", "/ready",       "/metrics"};
  return (request.method == "GET" || request.method == "HEAD") && std::ranges::find(paths, request.path) != paths.end();
}

std::optional<net::HttpAnswer> check_probe(const net::HttpRequest& request, const std::string& key) {
  if (request.path != "/metrics" || key.empty() || net::is_same_secret(request.headers["x-api-key"], key) ||
      net::is_same_secret(request.headers["x-admin-key"], key) ||
      net::is_same_secret(request.headers["Authorization"], "Bearer " + key))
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
