#include "server/cluster/condition.h"

#include "server/overview_json.h"

namespace varpulis::server {
namespace {

std::string ingest_url_at(const Cluster& cluster, const cluster::MachineView& machine, std::string_view program) {
  std::string address = machine.record->address;
  if (address.ends_with('/')) address.pop_back();
  // A worker with a cluster certificate registers an http:// address, and serves TLS on the same port.
  const std::shared_ptr<net::MemberTls>& tls = cluster.parts().member_tls;
  if (tls && tls->connects() && address.starts_with("http:")) address.insert(address.find(':'), "s");
  return fmt::format("{}/api/v1/pipelines/{}/events", address, program);
}

}  // namespace

WorkerCounts count_workers(const cluster::View& view) {
  WorkerCounts counts;
  for (const cluster::MachineView& each : view.machines)
    ++(each.is_lost() ? counts.unhealthy : each.record->is_draining ? counts.draining : counts.ready);
  return counts;
}

Condition add_cluster_health(Cluster& cluster, JsonObject& text, bool names_machines) {
  const cluster::View view = cluster.coordinator().view();
  const WorkerCounts counts = count_workers(view);
  JsonList workers;
  for (const cluster::MachineView& each : view.machines) {
    JsonObject worker;
    worker.set("id", each.id())
        .set("status", status_word(each))
        .set("seconds_since_heartbeat", each.silence / ns_per_s);
    if (names_machines) worker.set("address", each.record->address);
    workers.add(worker);
  }
  text.set("role", "coordinator")
      .set("timestamp", date_text(cluster.coordinator().scheduler().date()))
      .set("workers", workers);
  text.set("worker_count", view.machines.size())
      .set("pipeline_count", std::ranges::count_if(view.placements, [](const auto& each) {
             return each.program && !tenancy::is_task(each.program->id);
           }));
  text.set("workers_summary", JsonObject()
                                  .set("total", view.machines.size())
                                  .set("healthy", counts.ready)
                                  .set("unhealthy", counts.unhealthy)
                                  .set("draining", counts.draining));
  const std::optional<node::EngineStatus> engine = cluster.engine();
  if (counts.ready + counts.draining == 0 || (engine && !engine->is_up)) return Condition::down;
  const node::CoordinatorHealth health = cluster.health();
  if (health.etcd && !health.etcd->empty()) return Condition::down;
  const bool lacks_replicas = engine && engine->replicas_in_sync < engine->replicas;
  return counts.unhealthy > 0 || lacks_replicas || !health.local.empty() ? Condition::degraded : Condition::up;
}

std::string_view survival_of(const tenancy::Placement& placement) {
  return placement.can_fail_over() ? "its machine" : "its process";
}

void add_placement(Cluster& cluster, std::string_view program, JsonObject& text) {
  const std::optional<cluster::Coordinator::Located> located = cluster.coordinator().locate(program);
  if (!located) return;
  text.set("worker_id", located->placement.record->machine).set("survives", survival_of(*located->placement.record));
  const hosting::Status status = cluster::status_of(located->placement, located->owner());
  if (!status.waits_for.empty()) text.set("waits_for", status.waits_for.message);
}

void add_ingest_url(Cluster& cluster, std::string_view program, JsonObject& text) {
  const std::optional<cluster::Located> located = cluster.coordinator().locate(program);
  if (!located || !located->machine) return;
  text.set("ingest_url", ingest_url_at(cluster, *located->machine, program));
}

JsonList ingest_urls(Cluster& cluster, std::string_view program) {
  JsonList urls;
  const cluster::View view = cluster.coordinator().machines();
  for (const cluster::MachineView& each : view.machines) {
    if (!each.is_lost() && !each.record->is_draining) urls.add(ingest_url_at(cluster, each, program));
  }
  return urls;
}

telemetry::ClusterNumbers measure_cluster(Cluster& cluster) {
  const cluster::Coordinator& coordinator = cluster.coordinator();
  const cluster::View view = coordinator.view();
  const cluster::Durations migrations = coordinator.migrations().durations(),
                           deployments = cluster.workers().deployments();
  telemetry::ClusterNumbers numbers{.migrations = {migrations.successes, migrations.failures},
                                    .deployments = {deployments.successes, deployments.failures},
                                    .rounds = coordinator.round_times(),
                                    .groups = cluster.records<tenancy::Group>({}).size()};
  for (const cluster::MachineView& each : view.machines) {
    numbers.workers.push_back({.id = each.id(),
                               .status = status_word(each),
                               .silence = each.silence,
                               .pipelines = each.programs,
                               .pipelines_max = each.record->programs_max,
                               .reaches_stream = each.report && each.report->reaches_stream && !each.is_silent});
  }
  for (const cluster::PlacementView& each : view.placements) {
    if (!each.program) continue;
    ++numbers.placements;
    numbers.unreplicated += each.record->can_fail_over() ? 0U : 1U;
    numbers.waiting += cluster::trouble_of(each, view.machine(each.record->machine)).empty() ? 0U : 1U;
  }
  if (const std::optional<node::EngineStatus> engine = cluster.engine())
    numbers.stream = {.is_up = engine->is_up,
                      .bytes = engine->bytes,
                      .bytes_max = engine->bytes_max,
                      .restarts = engine->restarts,
                      .replicas = engine->replicas,
                      .replicas_in_sync = engine->replicas_in_sync};
  return numbers;
}

}  // namespace varpulis::server
