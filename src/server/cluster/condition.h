#pragma once
// How a cluster is, for probes, metrics and people.
#include "base/json_writer.h"
#include "server/cluster/cluster.h"
#include "server/component_health.h"
#include "telemetry/process_numbers.h"

namespace varpulis::server {

struct WorkerCounts {
  std::uint64_t ready = 0, unhealthy = 0, draining = 0;
};
[[nodiscard]] WorkerCounts count_workers(const cluster::View& view);

/// Adds the members that a coordinator's `/health` has, but for its status, which it gives. `names_machines`: the reader may know them.
[[nodiscard]] Condition add_cluster_health(Cluster& cluster, JsonObject& text, bool names_machines);
/// Adds `worker_id`, `survives` and, if there is something, `waits_for`, where the program has a placement.
void add_placement(Cluster& cluster, std::string_view program, JsonObject& text);
/// Adds the URL at which the pipeline's worker accepts its events, if it has a worker.
void add_ingest_url(Cluster& cluster, std::string_view program, JsonObject& text);
/// Of all available workers, for a pipeline whose requests any of them divides.
[[nodiscard]] JsonList ingest_urls(Cluster& cluster, std::string_view program);
[[nodiscard]] std::string_view survival_of(const tenancy::Placement& placement);
[[nodiscard]] telemetry::ClusterNumbers measure_cluster(Cluster& cluster);

}  // namespace varpulis::server
