// The cluster as a whole.
#include "server/cluster/condition.h"
#include "server/cluster/handlers.h"
#include "server/cluster/peers.h"
#include "server/cluster/route_reports.h"
#include "server/health/issue_list.h"
#include "server/overview_json.h"
#include "telemetry/metrics.h"

namespace varpulis::server {
namespace {

const char* task_kind_of(const tenancy::Program& task) {
  if (!task.partitioning.is_independent) return task.partitioning.has_stateful_tasks ? "source" : "shuffle";
  return tenancy::task_index(task.id) < task.partitioning.count ? "independent" : "reader";
}

JsonObject placement_json(const cluster::PlacementView& placement, const cluster::View& view) {
  constexpr std::array<std::string_view, 4> states{"starting", "running", "stopped", "paused"};
  const tenancy::Placement& record = *placement.record;
  const hosting::Status status = cluster::status_of(placement, view.machine(record.machine));
  JsonObject text;
  text.set("id", record.program)
      .set("name", placement.program->name)
      .set("tenant_id", record.owner)
      .set("worker_id", record.machine);
  text.set("status",
           placement.wish == cluster::Task::Wish::rest ? "stopped" : states[static_cast<std::size_t>(status.state)]);
  text.set("survives", survival_of(record)).set("generation", record.generation).set("events_processed", status.events);
  if (tenancy::is_task(record.program)) text.set("task", task_kind_of(*placement.program));
  if (!record.target.empty()) text.set("moves_to", record.target);
  if (!status.trouble().empty()) text.set("trouble", status.trouble().message);
  if (!status.stall.empty()) text.set("stalled", status.stall.message);
  if (!status.degradation.empty()) text.set("degraded", status.degradation.message);
  return add_cause(text, status.cause());
}

JsonList connector_health(const hosting::Numbers& numbers, std::int64_t date) {
  JsonList list;
  for (const auto& source : numbers.input.connectors) {
    const auto bound = std::ranges::find(numbers.plan->sources, source.name, &sema::BoundSource::connector);
    if (bound == numbers.plan->sources.end()) continue;
    JsonObject text;
    text.set("connector_name", source.name)
        .set("connector_type", bound->type)
        .set("connected", source.is_connected.value_or(true));
    list.add(
        text.set("messages_received", source.messages)
            .set("seconds_since_last_message", source.last_message > 0 ? (date - source.last_message) / ns_per_s : 0));
  }
  return list;
}

void add_issues_of_all_tenants(Services& services, JsonObject& text) {
  IssueList issues;
  const TenantAssessor assessor(services);
  for (const auto& tenant : services.directory.tenants()) issues.add(tenant->id, assessor.issues(tenant->id));
  for (const AssessedProgram& each : assess_programs(services, services.directory.programs({}))) issues.add(each);
  issues.write(text);
}

}  // namespace

void show_cluster_status(Services& services, const CallPtr& call) {
  const cluster::View view = services.cluster->coordinator().view();
  JsonList workers, pipelines;
  for (const cluster::MachineView& each : view.machines) workers.add(worker_json(*services.cluster, each));
  for (const cluster::PlacementView& each : view.placements) {
    if (each.program) pipelines.add(placement_json(each, view));
  }
  JsonObject text;
  text.set("id", services.cluster->coordinator().options().welcome.cluster)
      .set("workers", workers)
      .set("pipelines", pipelines)
      .set("routes", routes_json(services, route_reports(services, records_of<tenancy::Group>(services, {}))));
  if (const node::PeerWatch* const peers = services.cluster->parts().peers) add_coordinators(peers->standing(), text);
  else if (const std::string error = services.cluster->health().local; !error.empty()) text.set("trouble", error);
  if (const auto& tls = services.cluster->parts().member_tls) text.set("member_tls", net::mode_name(tls->mode()));
  if (const std::optional<node::EngineStatus> engine = services.cluster->engine()) {
    JsonObject stream;
    stream.set("up", engine->is_up)
        .set("bytes", engine->bytes)
        .set("max_bytes", engine->bytes_max)
        .set("restarts", engine->restarts)
        .set("replicas", engine->replicas)
        .set("replicas_in_sync", engine->replicas_in_sync);
    if (engine->pid != 0) stream.set("pid", engine->pid);
    if (!engine->trouble.empty()) stream.set("trouble", engine->trouble);
    text.set("jetstream", stream);
  }
  // On request only, because it queries every pipeline.
  if (call->query_value("health") == "true") add_issues_of_all_tenants(services, text);
  call->answer(200, text);
}

void show_summary(Services& services, const CallPtr& call) {
  const cluster::View view = services.cluster->coordinator().machines();
  const WorkerCounts counts = count_workers(view);
  const auto groups = services.cluster->records<tenancy::Group>({});
  const auto is_active = [&services](const auto& group) {
    return group_status(services, GroupLayout::stored(group->layout)).ends_with("running");
  };
  std::uint64_t events = 0;
  double rate = 0;
  for (const cluster::MachineView& each : view.machines) events += events_of(each);
  for (const auto& tenant : services.directory.tenants()) {
    if (tenancy::family_of(tenant->id) == tenant->id)
      rate += services.tenant_rates.rate(tenant->id, services.quotas.events_of_month(tenant->id), services.clock.now());
  }
  JsonObject text;
  text.set("total_workers", view.machines.size())
      .set("healthy_workers", counts.ready)
      .set("unhealthy_workers", counts.unhealthy)
      .set("draining_workers", counts.draining);
  text.set("total_pipeline_groups", groups.size())
      .set("active_pipeline_groups", std::ranges::count_if(groups, is_active));
  call->answer(200, text.set("total_events_processed", events).set("events_per_second", rate));
}

void show_cluster_topology(Services& services, const CallPtr& call) {
  std::map<std::string, JsonList> groups_on;  // by machine
  JsonList groups, workers;
  const std::vector<GroupPtr> all = records_of<tenancy::Group>(services, {});
  for (const GroupPtr& group : all) {
    const GroupLayout layout = GroupLayout::stored(group->layout);
    JsonList pipelines, routes;
    for (const GroupLayout::Member& each : layout.members) {
      const MemberState state = member_state(services, each.program);
      if (state.machine.empty()) continue;
      pipelines.add(
          JsonObject().set("name", each.name).set("worker_id", state.machine).set("worker_address", state.address));
      groups_on[state.machine].add(group->name);
    }
    for (const GroupLayout::Route& each : layout.routes) {
      routes.add(JsonObject()
                     .set("from_pipeline", each.from)
                     .set("to_pipeline", each.to)
                     .set("event_types", JsonList::of(each.event_types)));
    }
    groups.add(JsonObject()
                   .set("group_id", group->id)
                   .set("group_name", group->name)
                   .set("pipelines", pipelines)
                   .set("routes", routes));
  }
  const auto add_worker = [&](const std::string& id, std::string_view address, std::string_view status) {
    workers.add(
        JsonObject().set("id", id).set("address", address).set("status", status).set("pipeline_groups", groups_on[id]));
  };
  if (services.cluster == nullptr) {
    add_worker(std::string(local_worker_id), services.own_url, "ready");
  } else {
    for (const cluster::MachineView& each : services.cluster->coordinator().machines().machines)
      add_worker(each.id(), each.record->address, status_word(each));
  }
  const JsonList between = routes_json(services, route_reports(services, all));
  call->answer(200, JsonObject().set("workers", workers).set("routes", between).set("groups", groups));
}

std::string pipeline_metrics_json(Services& services) {
  const std::vector<std::shared_ptr<const tenancy::Program>> programs = services.directory.programs({});
  const std::vector<KnownNumbers::Known> known = services.numbers.ask(programs);
  JsonList list;
  for (std::size_t i = 0; i < programs.size(); ++i) {
    if (!known[i].status) continue;
    JsonObject text;
    text.set("pipeline_name", programs[i]->name)
        .set("events_in", known[i].status->events)
        .set("events_out", known[i].status->outputs);
    add_placement(*services.cluster, programs[i]->id, text);
    const auto& numbers = known[i].numbers;
    list.add(text.set("connector_health", numbers ? connector_health(*numbers, services.clock.date()) : JsonList()));
  }
  return JsonObject().set("pipelines", list).text();
}

void show_pipeline_metrics(Services& services, const CallPtr& call) {
  call->answer(200, pipeline_metrics_json(services));
}

void show_prometheus(Services& services, const CallPtr& call) {
  const telemetry::ProcessNumbers process{
      .version = services.version,
      .now = {},
      .usage = os::process_usage(),
      .cluster = measure_cluster(*services.cluster),
      .peers = measure_peers(services.cluster->parts().peers, services.cluster->health())};
  call->answer_bytes(telemetry::metrics_text({}, process), "text/plain; version=0.0.4; charset=utf-8");
}

void show_scaling(Services& services, const CallPtr& call) {
  JsonObject text = services.cluster->scaling().of(services.cluster->coordinator().view()).json(services.clock.date());
  call->answer(200, text.set("pipelines", partitioned_pipelines(services)));
}

void show_raft(Services& services, const CallPtr& call) {
  call->answer(200, raft_status_json(services.cluster->parts().peers));
}

void show_raft_metrics(Services& services, const CallPtr& call) {
  call->answer(200, raft_metrics_json(services.cluster->parts().peers));
}

void show_raft_member(Services& services, const CallPtr& call) {
  if (const node::PeerWatch* const peers = services.cluster->parts().peers) return call->answer(200, peers->card());
  call->refuse(409, "no_peers",
               "high availability is not enabled on this coordinator. Hint: start it with --raft-peers");
}

}  // namespace varpulis::server
