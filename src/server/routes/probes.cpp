// Whether the server lives, and whether it takes work.
#include "base/json_writer.h"
#include "server/cluster/condition.h"
#include "server/openapi.h"
#include "server/overview_json.h"
#include "server/route.h"
#include "server/routes/handlers.h"
#include "server/services.h"
#include "telemetry/metrics.h"

namespace varpulis::server {

namespace {

JsonObject json_of(const HealthReport::Counts& counts) {
  JsonObject text;
  for (const Condition condition : {Condition::up, Condition::degraded, Condition::down}) text.set(name(condition), counts[static_cast<std::size_t>(condition)]);
  return text;
}

JsonObject json_of(const Trouble& trouble) {
  JsonObject text;
  text.set("type", trouble.type).set("name", trouble.name).set("pipeline", trouble.pipeline).set("tenant_id", trouble.tenant_id);
  return add_cause(text.set("status", name(trouble.condition)).set("detail", trouble.detail), trouble.cause);
}

/// Names are for the operator. The status is 200 whatever it says: a server is not to be started anew because others
/// are away.
void answer_health(const Services& services, const Call& call, const HealthReport& report) {
  const std::int64_t uptime = (services.clock.now() - services.started_at) / ns_per_s;
  Condition worst = std::max(report.worst(), services.is_disk_full() ? Condition::degraded : Condition::up);
  JsonObject text;
  if (services.cluster != nullptr) {
    // One tenant's pipeline does not take a cluster down.
    const Condition machines =
        add_cluster_health(*services.cluster, text, call.is_administrator || services.is_for_this_machine);
    worst = std::max(std::min(worst, Condition::degraded), machines);
  }
  text.set("status", worst == Condition::up && services.cluster == nullptr ? "healthy" : name(worst))
      .set("uptime_seconds", uptime)
      .set("version", services.version);
  text.set("components", JsonObject().set("pipelines", json_of(report.pipelines)).set("connectors", json_of(report.connectors)));
  if (call.is_administrator) {
    JsonList troubles;
    for (const Trouble& trouble : report.troubles) troubles.add(json_of(trouble));
    text.set_json("troubles", troubles.text());
  }
  call.answer(200, text.text());
}

hosting::Cause why_not_ready(const Services& services, bool is_open, std::string_view path) {
  if (!is_open) return {"not_serving", "pipelines are still starting, or the server is shutting down"};
  if (services.cluster == nullptr)
    return services.is_disk_full() ? hosting::Cause{"disk_full", "the disk of --state-dir is full"} : hosting::Cause();
  // Workers register through what `/ready` lets pass, so that one must not wait for them.
  if (path != "/ready" && count_workers(services.cluster->coordinator().machines()).ready == 0)
    return {"no_worker", "no ready workers"};
  return services.cluster->health().reason_at(path);
}

void answer_readiness(const Services& services, const Call& call) {
  std::uint64_t streams = 0, events = 0, outputs = 0;
  for (const hosting::Reported& program : services.worker.report()) {
    if (program.status.state != hosting::Status::State::paused) streams += program.status.streams->size();
    events += program.status.events;
    outputs += program.status.outputs;
  }
  const bool is_open = services.is_ready;
  const hosting::Cause cause = why_not_ready(services, is_open, call.route->path);
  JsonObject text;
  add_cause(text.set("status", cause.empty() ? "ready" : "not_ready").set("engine_loaded", is_open), cause, "reason");
  if (services.cluster != nullptr) text.set("role", "coordinator");
  text.set("streams_count", streams).set("events_processed", events).set("output_events_emitted", outputs);
  call.answer(cause.empty() ? 200 : 503, text.text());
}

}  // namespace

void show_health(Services& services, const CallPtr& call) {
  if (const std::optional<HealthReport> known = services.health.fresh(services.clock.now())) return answer_health(services, *call, *known);
  const bool is_taken = services.probing.try_add({}, [&services, call] {
    // Others may have asked the same.
    const std::optional<HealthReport> known = services.health.fresh(services.clock.now());
    answer_health(services, *call, known ? *known : services.health.renew(services));
  });
  if (!is_taken) answer_health(services, *call, services.health.latest());
}

void show_life(Services& /*services*/, const CallPtr& call) { call->answer(200, R"({"status": "ok"})"); }

void show_start(Services& services, const CallPtr& call) {
  if (services.has_started) return call->answer(200, R"({"status": "started"})");
  call->answer(503, R"({"status": "starting"})");
}

/// Not on the threads that work for tenants: those may all be busy.
void show_readiness(Services& services, const CallPtr& call) {
  if (services.probing.try_add(call->peer, [&services, call] { answer_readiness(services, *call); })) return;
  call->refuse(429, "too_many_connections",
               "too many readiness probes from this address are pending. Hint: probe less often", "Retry-After: 1\r\n");
}

/// A caller sees the programs of its tenant; the operator sees the whole server.
void show_metrics(Services& services, const CallPtr& call) {
  const bool has_own_key = !services.own_key.empty() && call->caller.key_id == services.own_key;
  const bool sees_all = call->is_administrator || has_own_key || services.is_for_this_machine;
  const Measurements all = measure(services, sees_all ? std::string_view() : std::string_view(call->caller.tenant));
  call->client->answer(*call, {.status = 200, .body = telemetry::metrics_text(all.programs, all.process), .headers = call->headers, .content_type = "text/plain; version=0.0.4; charset=utf-8"});
}

void show_openapi(Services& services, const CallPtr& call) {
  call->answer(200, openapi(services.version, services.cluster != nullptr));
}

}  // namespace varpulis::server
