// `/api/v1/pipelines/{id}/move` and `/api/v1/moves`: pipelines that go to another server, as people see them.
#include "base/time.h"
#include "server/accounts.h"
#include "server/body.h"
#include "server/callers.h"
#include "server/list_answer.h"
#include "server/routes/handlers.h"
#include "server/services.h"

namespace varpulis::server {
namespace {

JsonObject move_description(const Departures::Report& report) {
  const tenancy::Move& move = *report.move;
  JsonObject text;
  text.set("id", move.id)
      .set("pipeline_id", move.program.id)
      .set("name", move.program.name)
      .set("tenant_id", move.tenant);
  text.set("state", name(move.state)).set("under_way", report.is_under_way).set("generation", move.generation);
  text.set("created_at", format_time(EventTime{move.created_at}));
  if (!move.is_arrival()) text.set("to", move.target);
  if (report.bytes > 0) text.set("bytes", report.bytes);
  if (report.pause) text.set("pause_ms", *report.pause / ns_per_ms);
  if (!report.trouble.empty()) text.set("error", report.trouble);
  return text.set("notes", JsonList::of(report.notes));
}

/// None: it is none of the caller's, and the call was refused.
std::optional<Departures::Report> move_of(Services& services, const Call& call) {
  std::optional<Departures::Report> report = services.departures.report(call.parameters.front());
  if (report && (report->move->tenant == call.caller.tenant || administers_server(services, call))) return report;
  call.refuse(404, "not_found", "move not found. Hint: GET /api/v1/moves lists the moves and their ids");
  return std::nullopt;
}

/// Of the tenant that the operator names. Null as for program_of().
std::shared_ptr<const tenancy::Program> program_of_tenant(Services& services, const Call& call,
                                                          std::string_view tenant) {
  if (!administers_server(services, call)) return refuse_tenant_key(call), nullptr;
  const Result<tenancy::Tenant> chosen = choose_tenant(services.directory, tenant);
  if (!chosen) return call.refuse(chosen.error()), nullptr;
  return own_program_in(services, call, chosen->id);
}

}  // namespace

bool check_state_is_kept(const Services& services, const Call& call) {
  if (services.worker.keeps_state()) return true;
  call.refuse(409, "not_kept", "this operation requires persistent state. Hint: start the server with --state-dir");
  return false;
}

void move_program(Services& services, const CallPtr& call) {
  const Result<Body> body = Body::parse(call->body);
  if (!body) return call->refuse(body.error());
  const auto text = [&body](std::string_view member) {
    const Result<std::optional<std::string>> given = body->text_if_given(member);
    return given ? given->value_or("") : std::string();
  };
  const std::string tenant = text("tenant");
  const auto program = tenant.empty() ? own_program_of(services, *call) : program_of_tenant(services, *call, tenant);
  if (!program || !check_state_is_kept(services, *call)) return;
  const Result<std::string> id =
      services.departures.begin(*program, {.target = text("to"),
                                           .key = Secret(text("api_key")),
                                           .source = text("from").empty() ? services.own_url : text("from"),
                                           .is_trusted = administers_server(services, *call),
                                           .with_account = !tenant.empty()});
  if (!id) return call->refuse(id.error());
  const std::optional<Departures::Report> report = services.departures.report(*id);
  if (!report)
    return call->refuse(Error(ErrorCode::not_found,
                              "the pipeline was removed while the request was in progress. Hint: run `varpulis "
                              "pipelines`, and deploy it again if it is still needed"));
  call->answer(202, move_description(*report));
}

void list_moves(Services& services, const CallPtr& call) {
  auto moves = services.directory.moves(administers_server(services, *call) ? std::string_view() : call->caller.tenant);
  // Of those only their ticket is left, which opens the way for forwarded events.
  std::erase_if(moves, [](const auto& move) { return move->state == tenancy::Move::State::arrived; });
  answer_list(*call, "moves", moves, [&](const tenancy::Move& move) {
    return move_description(services.departures.report(move.id).value_or(
        Departures::Report{.move = std::make_shared<const tenancy::Move>(move)}));
  });
}

void show_move(Services& services, const CallPtr& call) {
  if (const auto report = move_of(services, *call)) call->answer(200, move_description(*report));
}

void show_decision(Services& /*services*/, const CallPtr& call) {
  call->answer(200, JsonObject().set("state", name(call->move->state)).set("generation", call->move->generation));
}

void take_move_back(Services& services, const CallPtr& call) {
  const auto report = move_of(services, *call);
  if (!report) return;
  if (const Result<void> done = services.departures.take_back(*report->move); !done) return call->refuse(done.error());
  call->answer(200, R"({"taken_back": true})");
}

void remove_move(Services& services, const CallPtr& call) {
  const auto report = move_of(services, *call);
  if (!report) return;
  const tenancy::Move& move = *report->move;
  const Result<void> done = move.is_arrival() ? services.arrivals.forget(move.id) : services.departures.forget(move);
  if (!done) return call->refuse(done.error());
  call->answer(200, R"({"deleted": true})");
}

}  // namespace varpulis::server
