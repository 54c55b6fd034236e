// `/api/v1/arrivals`: what another server says while it moves a pipeline here, and afterwards.
#include "server/body.h"
#include "server/callers.h"
#include "server/cluster/cluster.h"
#include "server/origin.h"
#include "server/routes/handlers.h"
#include "server/services.h"

namespace varpulis::server {
namespace {

/// Not on the threads of slow handlers: these wait for disks and standbys, and would hold up the tenant's other requests.
void work_for_arrival(Services& services, const CallPtr& call, const std::string& id,
                      std::function<Result<JsonObject>()> work) {
  const bool is_taken = services.arrivals.work().try_add(id, [call, work = std::move(work)] {
    if (const Result<JsonObject> answer = work()) call->answer(200, *answer);
    else call->refuse(answer.error());
  });
  if (!is_taken) call->refuse(Error(ErrorCode::unavailable, "too many move requests are queued. Hint: retry later"));
}

/// A server on another machine that calls itself localhost is where its request came from.
std::string as_seen_from_here(std::string url, const std::string& peer) {
  const std::size_t scheme = url.find("://"), port = url.rfind(':');
  const std::string host = peer.find(':') == std::string::npos ? peer : fmt::format("[{}]", peer);
  if (scheme >= port || is_local_host(host) || !is_local_host(std::string_view(url).substr(scheme + 3))) return url;
  return url.replace(scheme + 3, port - scheme - 3, host);
}

Result<void> check_upgraded_for_offer(Cluster* nodes, const Offer& offer) {
  for (const tenancy::Version& version : offer.versions)
    VARPULIS_CHECK(check_upgraded_for_source(nodes, version.source));
  return check_upgraded_for_source(nodes, offer.program.source);
}

}  // namespace

void take_offer(Services& services, const CallPtr& call) {
  Result<Offer> offer = Offer::of(call->body, services.version);
  if (!offer) return call->refuse(offer.error());
  if (!offer->accounts.empty() && !administers_server(services, *call)) return refuse_tenant_key(*call);
  if (!check_state_is_kept(services, *call)) return;
  if (const Result<void> fits = check_upgraded_for_offer(services.cluster, *offer); !fits)
    return call->refuse(fits.error());
  offer->source = as_seen_from_here(offer->source, call->peer);
  if (call->entry) call->entry->target = offer->program.id;
  work_for_arrival(services, call, call->caller.tenant, [&services, call, message = *offer]() -> Result<JsonObject> {
    VARPULIS_TRY(const std::vector<std::string> notes,
                 services.arrivals.take_offer(message, call->caller.tenant, administers_server(services, *call)));
    return JsonObject()
        .set("accepted", true)
        .set("takes_alerts", true)
        .set("notes", fmt::format("{}", fmt::join(notes, "; ")));
  });
}

void take_arriving_state(Services& services, const CallPtr& call) {
  const Result<std::size_t> offset = call->query_number("offset", 0);
  if (!offset) return call->refuse(offset.error());
  work_for_arrival(services, call, call->move->id, [&services, call, offset = *offset]() -> Result<JsonObject> {
    using Progress = hosting::StateImport::Progress;
    const bool waits = call->query_value("wait") == "true";
    VARPULIS_TRY(const Progress progress, services.arrivals.receive(call->move->id, offset, call->body, waits));
    return JsonObject().set("caught_up", progress != Progress::behind).set("complete", progress == Progress::complete);
  });
}

void take_arriving_alerts(Services& services, const CallPtr& call) {
  work_for_arrival(services, call, call->move->id, [&services, call]() -> Result<JsonObject> {
    VARPULIS_CHECK(services.arrivals.receive_alerts(call->move->id, call->body));
    return JsonObject().set("stored", true);
  });
}

void take_decision(Services& services, const CallPtr& call) {
  work_for_arrival(services, call, call->move->id, [&services, call]() -> Result<JsonObject> {
    VARPULIS_TRY(const Body body, Body::parse(call->body));
    VARPULIS_TRY(const std::optional<bool> has_moved, body.truth_if_given("moved"));
    VARPULIS_TRY(const std::optional<std::int64_t> generation, body.number_if_given("generation"));
    if (!has_moved || !generation)
      return Error(ErrorCode::invalid_argument, fmt::format("Invalid request body: missing field `{}`",
                                                            has_moved.has_value() ? "generation" : "moved"));
    VARPULIS_TRY(const std::optional<std::string> source, body.text_if_given("source"));
    VARPULIS_TRY(const bool is_settled,
                 services.arrivals.decide(call->move->id, *has_moved, static_cast<std::uint64_t>(*generation),
                                          as_seen_from_here(source.value_or(""), call->peer)));
    return JsonObject().set("settled", is_settled);
  });
}

void take_forwarded(Services& services, const CallPtr& call) {
  const tenancy::Move& move = *call->move;
  const std::shared_ptr<const tenancy::Tenant> tenant = services.directory.tenant(move.tenant);
  if (!tenant || !tenant->is_open(services.clock.date()))
    return call->refuse(
        403, "forbidden",
        "the tenant is suspended on the target server. Hint: ask that server's administrator to reactivate the tenant");
  const auto program = services.directory.program(move.program.id);
  if (program ? program->tenant != move.tenant : !services.directory.departure(move.tenant, move.program.id)) {
    // It may have come back between the two looks.
    const auto again = services.directory.program(move.program.id);
    if (!again || again->tenant != move.tenant)
      return call->refuse(404, "pipeline_not_found",
                          "the pipeline no longer exists on the target server. Hint: check the outcome of the move "
                          "with `varpulis moves`");
  }
  Result<std::vector<ForwardedRequest>> requests = requests_of(call->body);
  if (!requests) return call->refuse(requests.error());
  if (requests->empty()) return call->answer_bytes({});
  const auto answers = std::make_shared<std::vector<Result<hosting::Taken>>>(requests->size(), hosting::Taken());
  const auto left = std::make_shared<std::atomic<std::size_t>>(requests->size());
  for (std::size_t i = 0; i < requests->size(); ++i) {
    const auto answer = [call, answers, left, i](Result<hosting::Taken> taken) {
      (*answers)[i] = std::move(taken);
      if (--*left == 0) call->answer_bytes(answers_bytes(*answers));
    };
    ForwardedRequest& request = (*requests)[i];
    const Quotas::Answer quota = services.quotas.take(move.tenant, request.events.size());
    if (quota.refusal) answer(Error(ErrorCode::limit_exceeded, quota.refusal->sentence));
    else if (program && program->is_stopped)
      answer(Error(ErrorCode::cancelled,
                   "the pipeline is paused on the target server. Hint: run `varpulis "
                   "resume` there"));
    else services.detours.take_forwarded(move.program.id, std::move(request), answer);
  }
}

}  // namespace varpulis::server
