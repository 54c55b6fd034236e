// `/api/v1/backups` and `/api/v1/restores`, for the administrators of the server.
#include "base/time.h"
#include "server/accounts.h"
#include "server/body.h"
#include "server/routes/handlers.h"
#include "server/services.h"

namespace varpulis::server {
namespace {

JsonObject restored_program(const Services& services, const RestorePlan::Program& planned, bool is_there) {
  const tenancy::Program& record = planned.record;
  JsonObject text;
  text.set("id", record.id).set("name", record.name).set("tenant_id", record.tenant);
  text.set("replaces", !planned.replaced.empty());
  if (const auto program = is_there ? services.directory.program(record.id) : nullptr)
    text.set("status", program_status(services, *program));
  return text;
}

std::string restore_description(const Services& services, const std::string& id, const Restores::Report& report) {
  static constexpr std::string_view states[] = {"receiving", "planned", "restoring", "restored", "failed"};
  JsonObject text;
  text.set("id", id).set("state", states[static_cast<std::size_t>(report.state)]);
  JsonList tenants, pipelines, notes;
  if (report.plan) {
    text.set("created_at", format_time(EventTime{report.head.created_at})).set("release", report.head.release);
    for (const tenancy::Account& account : report.plan->accounts) {
      if (account.tenant && account.tenant->id != tenancy::administration)
        tenants.add(JsonObject().set("id", account.tenant->id).set("name", account.tenant->name));
    }
    for (const auto& [stored_id, program] : report.plan->programs) {
      if (program.record.tenant != tenancy::administration && !tenancy::is_task(stored_id))
        pipelines.add(restored_program(services, program, report.state == Restores::Report::State::restored));
    }
    for (const std::string& note : report.plan->notes) notes.add(note);
  }
  for (const std::string& note : report.notes) notes.add(note);
  if (!report.failure.empty()) text.set("error", report.failure);
  return text.set("tenants", tenants).set("pipelines", pipelines).set("notes", notes).text();
}

}  // namespace

void begin_backup(Services& services, const CallPtr& call) {
  if (!check_state_is_kept(services, *call)) return;
  const auto begin = [&]() -> Result<std::string> {
    VARPULIS_TRY(const Body body, Body::parse(call->body));
    VARPULIS_TRY(const std::optional<std::string> wanted, body.text_if_given("tenant"));
    if (!wanted) return services.backups.begin({});
    VARPULIS_TRY(const tenancy::Tenant tenant, choose_tenant(services.directory, *wanted));
    return services.backups.begin(tenant.id);
  };
  // So that the backup has what tenants have used up to now. If that fails, it has what was saved last.
  static_cast<void>(services.quotas.save());
  const Result<std::string> id = begin();
  if (!id) return call->refuse(id.error());
  call->answer(201, JsonObject().set("id", *id).set("created_at", format_time(EventTime{services.clock.date()})));
}

void read_backup(Services& services, const CallPtr& call) {
  if (!check_state_is_kept(services, *call)) return;
  const Result<std::size_t> offset = call->query_number("offset", 0);
  Result<std::string> bytes = offset ? services.backups.read(call->parameters.front(), *offset) : offset.error();
  if (!bytes) return call->refuse(bytes.error());
  call->answer_bytes(std::move(*bytes));
}

void end_backup(Services& services, const CallPtr& call) {
  if (!check_state_is_kept(services, *call)) return;
  if (!services.backups.end(call->parameters.front()))
    return call->refuse(404, "not_found",
                        "no backup with this id is in progress; the backup may already have been closed or have "
                        "expired. Hint: POST /api/v1/backups starts a new one");
  call->answer(200, R"({"deleted": true})");
}

void begin_restore(Services& services, const CallPtr& call) {
  if (!check_state_is_kept(services, *call)) return;
  const Result<std::string> id = services.restores.begin();
  if (!id) return call->refuse(id.error());
  call->answer(201, restore_description(services, *id, {}));
}

void take_restored_bytes(Services& services, const CallPtr& call) {
  if (!check_state_is_kept(services, *call)) return;
  const Result<std::size_t> offset = call->query_number("offset", 0);
  const Result<void> taken =
      offset ? services.restores.receive(call->parameters.front(), *offset, call->body) : offset.error();
  if (!taken) return call->refuse(taken.error());
  call->answer(200, R"({"accepted": true})");
}

void apply_restore(Services& services, const CallPtr& call) {
  if (!check_state_is_kept(services, *call)) return;
  const auto apply = [&]() -> Result<Restores::Report> {
    VARPULIS_TRY(const Body body, Body::parse(call->body));
    VARPULIS_TRY(const std::optional<std::string> tenant, body.text_if_given("tenant"));
    VARPULIS_TRY(const std::optional<std::string> pipeline, body.text_if_given("pipeline"));
    VARPULIS_TRY(const std::optional<bool> replaces, body.truth_if_given("replace"));
    VARPULIS_TRY(const std::optional<bool> only_plans, body.truth_if_given("dry_run"));
    return services.restores.apply(
        call->parameters.front(),
        {.tenant = tenant.value_or(""), .pipeline = pipeline.value_or(""), .replaces = replaces.value_or(false)},
        only_plans.value_or(false));
  };
  const Result<Restores::Report> report = apply();
  if (!report) return call->refuse(report.error());
  call->answer(202, restore_description(services, call->parameters.front(), *report));
}

void show_restore(Services& services, const CallPtr& call) {
  if (!check_state_is_kept(services, *call)) return;
  const Result<Restores::Report> report = services.restores.report(call->parameters.front());
  if (!report) return call->refuse(report.error());
  call->answer(200, restore_description(services, call->parameters.front(), *report));
}

}  // namespace varpulis::server
