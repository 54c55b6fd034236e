// What workers and `varpulis cluster backup` and `restore` ask of the coordinator's alert store.
#include "alerts/alert_store.h"
#include "alerts/alert_transfer.h"
#include "cluster/wire.h"
#include "server/moves/alert_copy.h"
#include "server/routes/alert_handlers.h"
#include "server/services.h"

namespace varpulis::server {

void give_alert_view(Services& services, const CallPtr& call) {
  const auto request = cluster::wire_value<hosting::AlertViewRequest>(call->body);
  if (!request) return call->refuse(request.error());
  const Result<hosting::AlertView> view = services.alerts->view_for(call->parameters.front(), *request);
  if (!view) return call->refuse(503, "unavailable", view.error().message());
  call->answer_bytes(cluster::wire_bytes(*view));
}

void export_stored_alerts(Services& services, const CallPtr& call) {
  const Result<std::size_t> after = call->query_number("after", 0), through = call->query_number("through", SIZE_MAX);
  if (!after || !through) return call->refuse(after ? through.error() : after.error());
  const auto number = [](std::uint64_t given) {
    return static_cast<std::int64_t>(std::min<std::uint64_t>(given, INT64_MAX));
  };
  const std::string tenant = call->query_value("tenant");
  if (tenant.empty())
    return call->refuse(400, "invalid_request", "the parameter `tenant` is missing. Hint: pass a tenant id");
  const auto batch =
      services.alerts->export_alerts({.tenant = tenant, .after = number(*after), .through = number(*through)});
  if (!batch) return call->refuse(batch.error());
  call->answer_bytes(alerts::encode_batch(*batch));
}

void import_stored_alerts(Services& services, const CallPtr& call) {
  Result<alerts::AlertBatch> batch = checked_alert_batch(call->body);
  if (!batch) return call->refuse(batch.error());
  call->entry->target = batch->tenant;
  std::erase_if(batch->alerts, [&](const alerts::StoredAlert& each) {
    const auto program = services.directory.program(each.program);
    return !program || program->tenant != batch->tenant;
  });
  const bool has_silences = !batch->silences.empty();
  // A cluster restore replaces all pipelines of the tenant.
  alerts::RestoreScope scope{.pipelines = {}, .is_whole_tenant = true};
  for (const auto& program : services.directory.programs(batch->tenant)) scope.pipelines[program->id] = program->name;
  const Result<std::vector<std::string>> imported = services.alerts->restore_alerts(std::move(*batch), scope);
  if (!imported) return call->refuse(imported.error());
  JsonList notes;
  for (const std::string& note : *imported) notes.add(note);
  const JsonObject restored = JsonObject().set("restored", true).set("notes", notes);
  if (has_silences) answer_when_distributed(services, call, restored);
  else call->answer(200, restored);
}

}  // namespace varpulis::server
