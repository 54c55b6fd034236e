#pragma once
// What a machine that passes requests on answers itself.
#include "base/secret.h"
#include "net/http_server.h"
#include "telemetry/process_numbers.h"

namespace varpulis::server {

[[nodiscard]] bool is_own_probe(const net::HttpRequest& request);
/// An answer refuses it. `key` is that of the cluster, and may be empty.
[[nodiscard]] std::optional<net::HttpAnswer> check_probe(const net::HttpRequest& request, const Secret& key);
[[nodiscard]] net::HttpAnswer metrics_answer(const telemetry::ProcessNumbers& process);

}  // namespace varpulis::server
