// Metrics of a coordinator. Existing consoles look some of them up by their exact text, labels included.
#include "telemetry/metric.h"

namespace varpulis::telemetry {
namespace {

constexpr std::string_view cluster_group = "Cluster (coordinator only)";

/// Calls `Add` with the numbers that it reads, if this process has them.
template <auto Add>
void of_cluster(const Everything& all, Samples& samples) {
  if constexpr (std::is_invocable_v<decltype(Add), const PeerNumbers&, Samples&>) {
    if (all.process.peers) Add(*all.process.peers, samples);
  } else if (all.process.cluster) {
    Add(*all.process.cluster, samples);
  }
}

void add_workers(const ClusterNumbers& cluster, Samples& samples) {
  for (const std::string_view status : {"ready", "unhealthy", "draining"})
    samples.add({{"status", status}},
                static_cast<std::uint64_t>(std::ranges::count(cluster.workers, status, &WorkerNumbers::status)));
}
void add_silences(const ClusterNumbers& cluster, Samples& samples) {
  for (const WorkerNumbers& each : cluster.workers) samples.add_seconds({{"worker", each.id}}, each.silence);
}
void add_worker_states(const ClusterNumbers& cluster, Samples& samples) {
  for (const WorkerNumbers& each : cluster.workers)
    samples.add({{"worker", each.id}}, each.status == "unhealthy" ? 0U : 1U);
}
template <std::uint64_t WorkerNumbers::* Member>
void add_of_workers(const ClusterNumbers& cluster, Samples& samples) {
  for (const WorkerNumbers& each : cluster.workers) samples.add({{"worker", each.id}}, each.*Member);
}
void add_stream_connections(const ClusterNumbers& cluster, Samples& samples) {
  if (!cluster.stream) return;
  for (const WorkerNumbers& each : cluster.workers) samples.add({{"worker", each.id}}, each.reaches_stream ? 1U : 0U);
}
template <std::uint64_t ClusterNumbers::* Member>
void add_count(const ClusterNumbers& cluster, Samples& samples) {
  samples.add({}, cluster.*Member);
}
void add_migrations(const ClusterNumbers& cluster, Samples& samples) {
  samples.add({{"result", "success"}}, cluster.migrations.successes.count());
  samples.add({{"result", "failure"}}, cluster.migrations.failures.count());
}
template <ClusterNumbers::Outcomes ClusterNumbers::* Member>
void add_outcomes(const ClusterNumbers& cluster, Samples& samples) {
  samples.add({{"result", "success"}}, (cluster.*Member).successes);
  samples.add({{"result", "failure"}}, (cluster.*Member).failures);
}
void add_rounds(const ClusterNumbers& cluster, Samples& samples) { samples.add(cluster.rounds); }
template <auto Member>
void add_of_stream(const ClusterNumbers& cluster, Samples& samples) {
  if (cluster.stream) samples.add({}, std::uint64_t{*cluster.stream.*Member});
}
template <std::uint64_t PeerNumbers::* Member>
void add_of_peers(const PeerNumbers& peers, Samples& samples) {
  samples.add({}, peers.*Member);
}
void add_store_probes(const PeerNumbers& peers, Samples& samples) {
  for (const auto& [store, succeeds] : peers.probes) samples.add({{"store", store}}, succeeds ? 1U : 0U);
}
void add_coordinators(const PeerNumbers& peers, Samples& samples) {
  for (const auto& [name, is_well] : peers.coordinators) samples.add({{"coordinator", name}}, is_well ? 1U : 0U);
}

template <auto Add>
constexpr Metric cluster_metric(std::string_view name, MetricKind kind, std::string_view labels,
                                std::string_view help) {
  return {.group = cluster_group,
          .name = name,
          .kind = kind,
          .labels = labels,
          .help = help,
          .of_process = &of_cluster<Add>};
}

constexpr Metric cluster_metric_table[] = {
    cluster_metric<add_workers>("varpulis_cluster_workers_total", MetricKind::gauge, "status",
                                "Number of workers by status: `ready`, `unhealthy` (unresponsive) or `draining`."),
    cluster_metric<add_worker_states>("varpulis_cluster_worker_up", MetricKind::gauge, "worker",
                                      "Whether the worker is up (1), or unresponsive or stopped (0)."),
    cluster_metric<add_silences>("varpulis_cluster_worker_silence_seconds", MetricKind::gauge, "worker",
                                 "Time since the worker's last heartbeat."),
    cluster_metric<add_of_workers<&WorkerNumbers::pipelines>>(
        "varpulis_cluster_worker_pipelines", MetricKind::gauge, "worker",
        "Number of pipelines placed on or migrating to the worker."),
    cluster_metric<add_of_workers<&WorkerNumbers::pipelines_max>>("varpulis_cluster_worker_max_pipelines",
                                                                  MetricKind::gauge, "worker",
                                                                  "Pipeline limit of the worker (--max-pipelines)."),
    cluster_metric<add_stream_connections>(
        "varpulis_cluster_worker_reaches_jetstream", MetricKind::gauge, "worker",
        "Whether the worker reaches JetStream (1), or is disconnected or has blocked journal writes (0)."),
    cluster_metric<add_count<&ClusterNumbers::groups>>("varpulis_cluster_pipeline_groups_total", MetricKind::gauge, "",
                                                       "Number of pipeline groups."),
    cluster_metric<add_count<&ClusterNumbers::placements>>("varpulis_cluster_deployments_total", MetricKind::gauge, "",
                                                           "Number of pipelines in the cluster."),
    cluster_metric<add_count<&ClusterNumbers::waiting>>(
        "varpulis_cluster_pipelines_waiting", MetricKind::gauge, "",
        "Number of pipelines that should be running but are not. `varpulis cluster status` shows the cause."),
    cluster_metric<add_count<&ClusterNumbers::unreplicated>>(
        "varpulis_cluster_pipelines_unreplicated", MetricKind::gauge, "",
        "Number of pipelines whose state exists on only one node."),
    cluster_metric<add_migrations>("varpulis_cluster_migrations_total", MetricKind::counter, "result",
                                   "Migrations and failovers by result: `success` or `failure`."),
    cluster_metric<add_outcomes<&ClusterNumbers::migrations>>(
        "varpulis_cluster_migration_duration_seconds", MetricKind::histogram, "result",
        "Time from the decision to migrate until the pipeline runs on the target worker."),
    cluster_metric<add_outcomes<&ClusterNumbers::deployments>>("varpulis_cluster_deploy_duration_seconds",
                                                               MetricKind::histogram, "result",
                                                               "Time from initial placement until the pipeline runs."),
    cluster_metric<add_rounds>("varpulis_cluster_health_sweep_duration_seconds", MetricKind::histogram, "",
                               "Duration of the coordinator's health check and scheduling rounds."),
    cluster_metric<add_of_stream<&StreamNumbers::is_up>>(
        "varpulis_cluster_jetstream_up", MetricKind::gauge, "",
        "Whether the journal stream responds and passes the leader's probe (1) or not (0)."),
    cluster_metric<add_of_stream<&StreamNumbers::bytes>>("varpulis_cluster_jetstream_bytes", MetricKind::gauge, "",
                                                         "Size of the journal stream."),
    cluster_metric<add_of_stream<&StreamNumbers::bytes_max>>(
        "varpulis_cluster_jetstream_max_bytes", MetricKind::gauge, "",
        "Capacity of the journal stream. Ingestion stops at 80% of this value."),
    cluster_metric<add_of_stream<&StreamNumbers::restarts>>("varpulis_cluster_jetstream_restarts_total",
                                                            MetricKind::counter, "",
                                                            "Restarts of nats-server by the coordinator."),
    cluster_metric<add_of_stream<&StreamNumbers::replicas>>("varpulis_cluster_jetstream_replicas", MetricKind::gauge,
                                                            "", "Configured number of replicas of each stream."),
    cluster_metric<add_of_stream<&StreamNumbers::replicas_in_sync>>(
        "varpulis_cluster_jetstream_replicas_in_sync", MetricKind::gauge, "",
        "In-sync replicas of the stream that has the fewest; 0 while JetStream is down."),
    cluster_metric<add_of_peers<&PeerNumbers::role>>(
        "varpulis_cluster_raft_role", MetricKind::gauge, "",
        "Coordinator role: 2 is leader, 1 is becoming leader, 0 is standby. Of the cluster metrics, a standby exports "
        "only those on Raft, etcd, "
        "coordinators and probes."),
    cluster_metric<add_of_peers<&PeerNumbers::term>>("varpulis_cluster_raft_term", MetricKind::gauge, "",
                                                     "Leadership term, which increases with each change of leader."),
    cluster_metric<add_of_peers<&PeerNumbers::commit_index>>("varpulis_cluster_raft_commit_index", MetricKind::gauge,
                                                             "", "Commit index of this coordinator's etcd member."),
    cluster_metric<add_of_peers<&PeerNumbers::etcd_restarts>>(
        "varpulis_cluster_etcd_restarts_total", MetricKind::counter, "", "Restarts of etcd by the coordinator."),
    cluster_metric<add_coordinators>(
        "varpulis_cluster_coordinator_up", MetricKind::gauge, "coordinator",
        "Whether the named coordinator responds to this one and passes its health probes (1) or not (0)."),
    cluster_metric<add_store_probes>(
        "varpulis_cluster_probe_success", MetricKind::gauge, "store",
        "1 if this coordinator wrote a value to `etcd` or `jetstream` and read it back within the last 9 seconds."),
};

}  // namespace

std::span<const Metric> cluster_metrics() { return cluster_metric_table; }

}  // namespace varpulis::telemetry
