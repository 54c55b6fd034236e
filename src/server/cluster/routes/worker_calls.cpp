// What workers ask their coordinator. The other end is cluster/transport/http_link.h.
#include <nlohmann/json.hpp>

#include "base/base64.h"
#include "net/http_client.h"
#include "server/cluster/handlers.h"
#include "server/cluster/json_members.h"

namespace varpulis::server {
namespace {

/// Counts the events that the worker has metered, and divides the limits of the tenants that use it.
std::vector<cluster::Share> shares_for(Services& services, const std::string& machine, const cluster::Report& report,
                                       std::map<std::string, std::uint64_t> events) {
  services.directory.read([&](const tenancy::Contents& contents) {
    for (const cluster::TaskReport& task : report.tasks) {
      if (const auto placement = contents.placements.find(task.state))
        events[std::string(tenancy::family_of(placement->owner))];
    }
  });
  for (const std::string& tenant : report.limited) services.quotas.note_limited(tenant);
  std::vector<cluster::Share> shares;
  for (const auto& [id, count] : events) {
    const std::shared_ptr<const tenancy::Tenant> tenant = services.directory.tenant(id);
    if (!tenant) continue;
    // The events of a whole outage would exhaust the rate limit for as long again.
    const bool is_backlog = report.acknowledged_events.has_value();
    if (is_backlog) services.quotas.add_usage(id, count);
    const hosting::Allowance allowance = services.quotas.allow(id, is_backlog ? 0 : count);
    const tenancy::Quota& quota = tenant->quota;
    if (quota.events_per_second_max == 0 && quota.events_per_month_max == 0) continue;
    cluster::Share share{.tenant = id,
                         .month_events = services.quotas.events_of_month(id),
                         .reported_events = report.events.contains(id) ? report.events.at(id) : 0};
    // A worker that has overdrawn its share reports no events, but needs a larger one.
    const std::uint64_t demand = std::ranges::count(report.throttled, id) > 0 ? quota.events_per_second_max : count;
    if (quota.events_per_second_max != 0)
      share.events_per_second =
          services.cluster->shares().renew(id, machine, demand, quota.events_per_second_max, services.clock.now());
    // A debt of more than one report means that clients have used the limit, too.
    const bool is_month_used = quota.events_per_month_max != 0 && share.month_events >= quota.events_per_month_max;
    if (is_month_used || allowance.wait_ns > ns_per_s) share.why_none = allowance.why;
    // The overdraft of one worker also suspends those that have been idle.
    if (const auto refusal = services.quotas.take(id, 0).refusal;
        share.why_none.empty() && refusal && refusal->retry_after_s > 1)
      share.why_none = refusal->sentence;
    shares.push_back(std::move(share));
  }
  return shares;
}

/// The leader's comes first.
void add_coordinator_urls(const Services& services, JsonObject& text) {
  if (services.cluster->parts().peers == nullptr) return;
  const node::PeerStanding standing = services.cluster->parts().peers->standing();
  JsonList urls = JsonList().add(standing.own.url);
  for (const node::CoordinatorView& each : standing.all) {
    if (each.url != standing.own.url) urls.add(each.url);
  }
  text.set("coordinators", urls);
}

}  // namespace

void register_worker(Services& services, const CallPtr& call) {
  const Json body = json_in(call->body), capacity = member(body, "capacity");
  cluster::Registration registration{
      .machine = text_member(body, "worker_id"),
      .endpoint = {.url = text_member(body, "address"), .token = Secret(text_member(body, "api_key"))},
      .disk = text_member(body, "disk"),
      .cluster = text_member(body, "cluster"),
      .release = text_member(body, "release"),
      .labels = text_member(body, "labels"),
      .is_new_process = member(body, "restarted") != false};
  registration.feature_level = count_member(body, "feature_level", 0);
  registration.cores = count_member(capacity, "cpu_cores", registration.cores);
  registration.programs_max = count_member(capacity, "max_pipelines", registration.programs_max);
  if (const Result<net::HttpUrl> url = net::HttpUrl::parse(registration.endpoint.url); !url)
    return call->refuse(url.error());
  if (registration.endpoint.token.reveal().find_first_of("\r\n") != std::string::npos)
    return call->refuse(400, "invalid_request", "`api_key` contains a line break. Hint: remove it");
  call->entry->target = registration.machine;
  services.cluster->coordinator().enrol(
      registration, [&services, call, id = registration.machine](const Result<cluster::Welcome>& welcome) {
        if (!welcome) return call->refuse(welcome.error());
        JsonObject text;
        text.set("worker_id", id)
            .set("status", "registered")
            .set("heartbeat_interval_secs", std::max<std::int64_t>(welcome->report_interval / ns_per_s, 1));
        add_coordinator_urls(services, text);
        call->answer(201, text.set("welcome", to_base64(cluster::wire_bytes(*welcome))));
      });
}

void hear_worker(Services& services, const CallPtr& call) {
  const std::string& machine = call->parameters.front();
  const Json body = json_in(call->body);
  if (!body.is_object()) return call->refuse(400, "invalid_request", "Invalid request body: expected a JSON object");
  std::shared_ptr<const cluster::Report> report;
  if (body.contains("report")) {
    Result<cluster::Report> given =
        cluster::wire_value<cluster::Report>(from_base64(text_member(body, "report")).value_or(""));
    if (!given) return call->refuse(given.error());
    report = std::make_shared<const cluster::Report>(std::move(*given));
  }
  auto events = services.cluster->coordinator().hear(machine, report);
  if (!events) return refuse_unknown_worker(*call, machine);
  JsonObject text;
  text.set("acknowledged", true);
  add_coordinator_urls(services, text);
  if (report)
    text.set("shares", to_base64(cluster::wire_bytes(shares_for(services, machine, *report, std::move(*events)))));
  call->answer(200, text);
}

void give_workload(Services& services, const CallPtr& call) {
  services.cluster->coordinator().await_workload(call->parameters.front(), call->body,
                                                 [call](const Result<std::optional<cluster::Workload>>& workload) {
                                                   if (workload) call->answer_bytes(cluster::wire_bytes(*workload));
                                                   else if (workload.error().code() == ErrorCode::not_found)
                                                     refuse_unknown_worker(*call, call->parameters.front());
                                                   else call->refuse(workload.error());
                                                 });
}

void give_routing_snapshot(Services& services, const CallPtr& call) {
  const std::string& machine = call->parameters.front();
  if (!services.cluster->coordinator().is_registered(machine)) return refuse_unknown_worker(*call, machine);
  const auto known = cluster::wire_value<cluster::SnapshotVersion>(call->body);
  if (!known) return call->refuse(known.error());
  services.cluster->snapshots().await(machine, *known, [call](Result<std::string> snapshot) {
    if (snapshot) call->answer_bytes(std::move(*snapshot));
    else call->refuse(snapshot.error());
  });
}

void take_results(Services& services, const CallPtr& call) {
  auto results = cluster::wire_value<std::vector<cluster::RelayedResults>>(call->body);
  if (!results) return call->refuse(results.error());
  services.cluster->workers().give(std::move(*results));
  call->answer(200, R"({"acknowledged": true})");
}

void take_alerts(Services& services, const CallPtr& call) {
  auto all = cluster::wire_value<std::vector<hosting::Alerts>>(call->body);
  if (!all) return call->refuse(all.error());
  if (const Result<void> taken = services.alerts->take(std::move(*all)); !taken)
    return call->refuse(503, "unavailable", taken.error().message());
  call->answer(200, R"({"acknowledged": true})");
}

void give_model(Services& services, const CallPtr& call) {
  const auto asked = cluster::wire_value<std::pair<std::string, std::string>>(call->body);
  if (!asked) return call->refuse(asked.error());
  for (const auto& model : services.cluster->records<tenancy::Model>(asked->first)) {
    if (model->tenant != asked->first || model->file() != asked->second) continue;
    Result<std::string> bytes = bytes_of(*services.cluster, *model);
    return bytes ? call->answer_bytes(std::move(*bytes)) : call->refuse(503, "unavailable", bytes.error().message());
  }
  call->refuse(409, "model_not_found", fmt::format("model {} has been removed. Hint: upload it again", asked->second));
}

/// A new node exchanges its join token for the credentials of the cluster.
void admit_node(Services& services, const CallPtr& call) {
  const auto& redeem = services.cluster->parts().redeem_token;
  if (!redeem)
    return call->refuse(
        401, "invalid_token",
        "this cluster does not support join tokens. Hint: they require a cluster created with `varpulis cluster init`");
  const Result<Secret> credentials = redeem(Secret(text_member(json_in(call->body), "token")));
  if (credentials) return call->answer(200, std::string(credentials->reveal()));
  if (credentials.error().code() == ErrorCode::permission_denied)
    return call->refuse(401, "invalid_token", credentials.error().message());
  call->refuse(503, "unavailable", credentials.error().message());
}

}  // namespace varpulis::server
