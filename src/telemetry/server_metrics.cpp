// Metrics of a server: its tenants and its clients.
#include "telemetry/metric.h"

namespace varpulis::telemetry {
namespace {

constexpr std::string_view server_group = "The server";
constexpr std::size_t tenants_max = 2'000;  // with series of their own; the others are summed

/// The value of a label for each tenant.
template <typename Use>
void for_each_tenant(const Everything& all, Use use) {
  if (!all.process.server) return;
  const std::vector<TenantNumbers>& tenants = all.process.server->tenants;
  for (std::size_t i = 0; i < tenants.size(); ++i) use(i < tenants_max ? std::string_view(tenants[i].tenant_id) : other_label, tenants[i]);
}

template <typename Use>
void for_each_route(const Everything& all, Use use) {
  if (!all.process.server) return;
  for (const auto& [key, route] : all.process.server->requests.routes()) use(key.first, key.second, route);
}

const Metric server_table[] = {
    {.group = server_group,
     .name = "varpulis_tenant_events_total",
     .kind = MetricKind::counter,
     .labels = "tenant_id",
     .help = "Events that the programs of the tenant have taken. Those of tenants beyond 2,000 are summed as _other.",
     .of_process =
         [](const Everything& all, Samples& samples) {
           for_each_tenant(all, [&](std::string_view id, const TenantNumbers& tenant) { samples.add({{"tenant_id", id}}, tenant.events); });
         }},
    {.group = server_group,
     .name = "varpulis_tenant_events_rate",
     .kind = MetricKind::gauge,
     .labels = "tenant_id",
     .help = "The same for each second, of late.",
     .of_process =
         [](const Everything& all, Samples& samples) {
           for_each_tenant(
               all, [&](std::string_view id, const TenantNumbers& tenant) { samples.add_real({{"tenant_id", id}}, tenant.events_per_second); });
         }},
    {.group = server_group,
     .name = "varpulis_tenant_pipelines_active",
     .kind = MetricKind::gauge,
     .labels = "tenant_id",
     .help = "Programs of the tenant that run.",
     .of_process =
         [](const Everything& all, Samples& samples) {
           for_each_tenant(all, [&](std::string_view id, const TenantNumbers& tenant) { samples.add({{"tenant_id", id}}, tenant.pipelines); });
         }},
    {.group = server_group,
     .name = "varpulis_http_requests_total",
     .kind = MetricKind::counter,
     .labels = "route, method, status",
     .help = "Requests that were answered. Paths without a route are _other.",
     .of_process =
         [](const Everything& all, Samples& samples) {
           for_each_route(all, [&](std::string_view path, std::string_view method, const RequestCounts::Route& route) {
             for (const auto& [status, count] : route.by_status)
               samples.add({{"route", path}, {"method", method}, {"status", fmt::format("{}", status)}}, count);
           });
         }},
    {.group = server_group,
     .name = "varpulis_http_request_duration_seconds",
     .kind = MetricKind::histogram,
     .labels = "route, method",
     .help = "From the complete request to its answer.",
     .of_process =
         [](const Everything& all, Samples& samples) {
           for_each_route(all, [&](std::string_view path, std::string_view method, const RequestCounts::Route& route) {
             samples.add({{"route", path}, {"method", method}}, route.seconds);
           });
         }},
    {.group = server_group,
     .name = "varpulis_ws_connections",
     .kind = MetricKind::gauge,
     .labels = "",
     .help = "Connections by WebSocket.",
     .of_process =
         [](const Everything& all, Samples& samples) {
           if (all.process.server) samples.add({}, all.process.server->websocket_connections);
         }},
    {.group = server_group,
     .name = "varpulis_connections_busy",
     .kind = MetricKind::gauge,
     .labels = "",
     .help = "Connections with a request under way, a stream or a WebSocket.",
     .of_process =
         [](const Everything& all, Samples& samples) {
           if (all.process.server && all.process.server->connections) samples.add({}, all.process.server->connections->busy);
         }},
    {.group = server_group,
     .name = "varpulis_connections_limit",
     .kind = MetricKind::gauge,
     .labels = "",
     .help = "How many connections the server takes: --max-connections.",
     .of_process =
         [](const Everything& all, Samples& samples) {
           if (all.process.server && all.process.server->connections) samples.add({}, all.process.server->connections->most);
         }},
    {.group = server_group,
     .name = "varpulis_connections_refused_total",
     .kind = MetricKind::counter,
     .labels = "limit",
     .help = "Connections that were refused by the limit of their key, tenant or address, of the server, or of bodies in memory.",
     .of_process =
         [](const Everything& all, Samples& samples) {
           if (!all.process.server || !all.process.server->connections) return;
           for (const auto& [limit, count] : all.process.server->connections->refused) samples.add({{"limit", limit}}, count);
         }},
    {.group = server_group,
     .name = "varpulis_connections_displaced_total",
     .kind = MetricKind::counter,
     .labels = "",
     .help = "Idle connections that were closed for new ones.",
     .of_process =
         [](const Everything& all, Samples& samples) {
           if (all.process.server && all.process.server->connections) samples.add({}, all.process.server->connections->closed);
         }},
    {.group = server_group,
     .name = "varpulis_disk_free_bytes",
     .kind = MetricKind::gauge,
     .labels = "",
     .help = "Room that is left on the disk of --state-dir.",
     .of_process =
         [](const Everything& all, Samples& samples) {
           if (all.process.server && all.process.server->disk) samples.add({}, all.process.server->disk->free_bytes);
         }},
    {.group = server_group,
     .name = "varpulis_disk_full",
     .kind = MetricKind::gauge,
     .labels = "",
     .help = "1: events and deployments are refused for lack of it.",
     .of_process =
         [](const Everything& all, Samples& samples) {
           if (all.process.server && all.process.server->disk) samples.add({}, std::uint64_t{all.process.server->disk->is_full});
         }},
    {.group = server_group,
     .name = "varpulis_memory_used_bytes",
     .kind = MetricKind::gauge,
     .labels = "",
     .help = "Resident memory of the server without that of files: what counts for --max-memory.",
     .of_process =
         [](const Everything& all, Samples& samples) {
           if (all.process.server && all.process.server->memory) samples.add({}, all.process.server->memory->used_bytes);
         }},
    {.group = server_group,
     .name = "varpulis_memory_limit_bytes",
     .kind = MetricKind::gauge,
     .labels = "",
     .help = "That limit.",
     .of_process =
         [](const Everything& all, Samples& samples) {
           if (all.process.server && all.process.server->memory) samples.add({}, all.process.server->memory->limit_bytes);
         }},
    {.group = server_group,
     .name = "varpulis_memory_stopped_programs",
     .kind = MetricKind::gauge,
     .labels = "",
     .help = "Programs that are stopped by a limit of memory.",
     .of_process =
         [](const Everything& all, Samples& samples) {
           if (all.process.server && all.process.server->memory) samples.add({}, all.process.server->memory->stopped_programs);
         }},
    {.group = server_group,
     .name = "varpulis_programs_summed",
     .kind = MetricKind::gauge,
     .labels = "",
     .help = "Programs without series of their own, because there are too many streams. Counters of _other begin anew when one of them ends.",
     .of_process =
         [](const Everything& all, Samples& samples) {
           if (all.process.server || all.summed > 0) samples.add({}, all.summed);
         }},
};

}  // namespace

std::span<const Metric> server_metrics() { return server_table; }

}  // namespace varpulis::telemetry
