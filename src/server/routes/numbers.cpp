// What programs have done, and how their streams hang together.
#include "base/json_writer.h"
#include "cluster/routes/member_routes.h"
#include "server/cluster/route_reports.h"
#include "server/routes/handlers.h"
#include "server/services.h"

namespace varpulis::server {

void show_numbers(Services& services, const CallPtr& call) {
  const auto program = program_of(services, *call);
  if (!program || (!program->is_stopped && !running_program(services, *call))) return;
  // Of a pipeline that was paused before the server started, the worker knows nothing.
  const hosting::Status status = services.worker.status(program->id).value_or(hosting::Status());
  call->answer(200, JsonObject()
                        .set("pipeline_id", program->id)
                        .set("events_processed", status.events)
                        .set("output_events_emitted", status.outputs)
                        .text());
}

void show_topology(Services& services, const CallPtr& call, const ProgramPtr& running) {
  const auto routes = cluster::routes_of_member(services.directory, running->tenant, running->id);
  services.worker.call(hosting::NumbersCall{running->id}, [call, routes](const Result<hosting::Numbers>& numbers) {
    if (!numbers) return call->refuse(numbers.error());
    call->answer(200, routed_topology(*numbers, routes));
  });
}

TenantUse use_of(const Services& services, std::string_view tenant) {
  TenantUse use;
  for (const std::shared_ptr<const tenancy::Program>& program : services.directory.programs(tenant)) {
    const std::optional<hosting::Status> status = services.worker.status(program->id);
    use.paused += Programs::is_paused(*program, status) ? 1U : 0U;
    if (!status) continue;
    use.events += status->events;
    use.outputs += status->outputs;
    if (status->is_active()) ++use.active;
  }
  return use;
}

void show_usage(Services& services, const CallPtr& call) {
  const std::shared_ptr<const tenancy::Tenant> tenant = services.directory.tenant(call->caller.tenant);
  if (!tenant)
    return call->refuse(404, "tenant_not_found", "the tenant has been removed. Hint: contact the server administrator");
  const TenantUse use = use_of(services, tenant->id);
  JsonObject text;
  text.set("tenant_id", tenant->id).set("events_processed", use.events).set("output_events_emitted", use.outputs).set("active_pipelines", use.active);
  if (use.paused > 0) text.set("paused_pipelines", use.paused);
  call->answer(200, text.set("events_this_month", services.quotas.events_of_month(tenant->id)).set("quota", quota_object(tenant->quota)).text());
}

}  // namespace varpulis::server
