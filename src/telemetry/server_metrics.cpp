// Metrics of a server: its tenants and its clients.
#include "telemetry/metric.h"

namespace varpulis::telemetry {
namespace {

constexpr std::string_view server_group = "Server";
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

std::optional<DiskNumbers> disk_of(const ProcessNumbers& process) {
  if (process.peers) return process.peers->disk;
  return process.server ? process.server->disk : std::nullopt;
}

const Metric server_table[] = {
    {.group = server_group,
     .name = "varpulis_tenant_events_total",
     .kind = MetricKind::counter,
     .labels = "tenant_id",
     .help = "Events ingested by the tenant's pipelines. Tenants beyond the first 2,000 are aggregated as _other.",
     .of_process =
         [](const Everything& all, Samples& samples) {
           for_each_tenant(all, [&](std::string_view id, const TenantNumbers& tenant) { samples.add({{"tenant_id", id}}, tenant.events); });
         }},
    {.group = server_group,
     .name = "varpulis_tenant_events_rate",
     .kind = MetricKind::gauge,
     .labels = "tenant_id",
     .help = "Recent ingestion rate of the tenant in events per second.",
     .of_process =
         [](const Everything& all, Samples& samples) {
           for_each_tenant(
               all, [&](std::string_view id, const TenantNumbers& tenant) { samples.add_real({{"tenant_id", id}}, tenant.events_per_second); });
         }},
    {.group = server_group,
     .name = "varpulis_tenant_issues",
     .kind = MetricKind::gauge,
     .labels = "tenant_id, cause, level",
     .help = "Current health issues that affect all pipelines of the tenant, such as its quota or the server's disk.",
     .of_process =
         [](const Everything& all, Samples& samples) {
           for_each_tenant(all, [&](std::string_view id, const TenantNumbers& tenant) {
             for (const IssueLabels& issue : tenant.issues)
               samples.add({{"tenant_id", id}, {"cause", issue.cause}, {"level", issue.level}}, 1U);
           });
         }},
    {.group = server_group,
     .name = "varpulis_tenant_pipelines_active",
     .kind = MetricKind::gauge,
     .labels = "tenant_id",
     .help = "Number of running pipelines of the tenant.",
     .of_process =
         [](const Everything& all, Samples& samples) {
           for_each_tenant(all, [&](std::string_view id, const TenantNumbers& tenant) { samples.add({{"tenant_id", id}}, tenant.pipelines); });
         }},
    {.group = server_group,
     .name = "varpulis_http_requests_total",
     .kind = MetricKind::counter,
     .labels = "route, method, status",
     .help = "Completed HTTP requests. Paths without a route are labeled _other.",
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
     .help = "Time from receiving a complete request to sending the response.",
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
     .help = "Open WebSocket connections.",
     .of_process =
         [](const Everything& all, Samples& samples) {
           if (all.process.server) samples.add({}, all.process.server->websocket_connections);
         }},
    {.group = server_group,
     .name = "varpulis_connections_busy",
     .kind = MetricKind::gauge,
     .labels = "",
     .help = "Connections with an in-flight request, an event stream or a WebSocket.",
     .of_process =
         [](const Everything& all, Samples& samples) {
           if (all.process.server && all.process.server->connections)
             samples.add({}, all.process.server->connections->busy);
         }},
    {.group = server_group,
     .name = "varpulis_connections_limit",
     .kind = MetricKind::gauge,
     .labels = "",
     .help = "Connection limit of the server (--max-connections).",
     .of_process =
         [](const Everything& all, Samples& samples) {
           if (all.process.server && all.process.server->connections)
             samples.add({}, all.process.server->connections->most);
         }},
    {.group = server_group,
     .name = "varpulis_connections_refused_total",
     .kind = MetricKind::counter,
     .labels = "limit",
     .help = "Connections rejected, by limit: per key, tenant, address or server, or memory for request bodies.",
     .of_process =
         [](const Everything& all, Samples& samples) {
           if (!all.process.server || !all.process.server->connections) return;
           for (const auto& [limit, count] : all.process.server->connections->refused)
             samples.add({{"limit", limit}}, count);
         }},
    {.group = server_group,
     .name = "varpulis_connections_displaced_total",
     .kind = MetricKind::counter,
     .labels = "",
     .help = "Idle connections evicted to accept new ones.",
     .of_process =
         [](const Everything& all, Samples& samples) {
           if (all.process.server && all.process.server->connections)
             samples.add({}, all.process.server->connections->closed);
         }},
    {.group = server_group,
     .name = "varpulis_disk_free_bytes",
     .kind = MetricKind::gauge,
     .labels = "",
     .help = "Free space on the disk of --state-dir, or of a coordinator's --raft-data-dir if that has less.",
     .of_process =
         [](const Everything& all, Samples& samples) {
           if (const auto disk = disk_of(all.process)) samples.add({}, disk->free_bytes);
         }},
    {.group = server_group,
     .name = "varpulis_disk_full",
     .kind = MetricKind::gauge,
     .labels = "",
     .help =
         "1 if the disk is full: a server or worker rejects events and deployments, and a coordinator is not ready.",
     .of_process =
         [](const Everything& all, Samples& samples) {
           if (const auto disk = disk_of(all.process)) samples.add({}, std::uint64_t{disk->is_full});
         }},
    {.group = server_group,
     .name = "varpulis_memory_used_bytes",
     .kind = MetricKind::gauge,
     .labels = "",
     .help = "Resident memory of the server, excluding file-backed pages. --max-memory applies to this value.",
     .of_process =
         [](const Everything& all, Samples& samples) {
           if (all.process.server && all.process.server->memory)
             samples.add({}, all.process.server->memory->used_bytes);
         }},
    {.group = server_group,
     .name = "varpulis_memory_limit_bytes",
     .kind = MetricKind::gauge,
     .labels = "",
     .help = "Memory limit of the server (--max-memory).",
     .of_process =
         [](const Everything& all, Samples& samples) {
           if (all.process.server && all.process.server->memory)
             samples.add({}, all.process.server->memory->limit_bytes);
         }},
    {.group = server_group,
     .name = "varpulis_memory_stopped_programs",
     .kind = MetricKind::gauge,
     .labels = "",
     .help = "Number of pipelines stopped by a memory limit.",
     .of_process =
         [](const Everything& all, Samples& samples) {
           if (all.process.server && all.process.server->memory)
             samples.add({}, all.process.server->memory->stopped_programs);
         }},
    {.group = server_group,
     .name = "varpulis_programs_summed",
     .kind = MetricKind::gauge,
     .labels = "",
     .help = "Number of pipelines aggregated as _other because there are too many streams. The _other counters reset "
             "when one of these pipelines stops.",
     .of_process =
         [](const Everything& all, Samples& samples) {
           if (all.process.server || all.summed > 0) samples.add({}, all.summed);
         }},
};

}  // namespace

std::span<const Metric> server_metrics() { return server_table; }

}  // namespace varpulis::telemetry
