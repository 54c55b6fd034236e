// `/api/v1/silences`: periods in which the alerts of a rule are stored but not sent.
#include "alerts/alert_store.h"
#include "server/alert_json.h"
#include "server/cluster/handlers.h"
#include "server/overview_json.h"
#include "server/request_duration.h"
#include "server/routes/alert_handlers.h"

namespace varpulis::server {
namespace {

Result<hosting::Silence> requested_silence(const Services& services, const Call& call) {
  constexpr std::int64_t silence_days_max = 365;
  constexpr std::size_t silence_id_digits = 16;
  VARPULIS_CHECK(check_upgraded(services.cluster, "silences"));
  VARPULIS_TRY(const AlertRequest request, AlertRequest::of(call, services.directory));
  VARPULIS_CHECK(request.check_rule());
  const std::optional<std::int64_t> duration = request_duration(request.duration, silence_days_max);
  if (!duration) {
    return Error(
        ErrorCode::invalid_argument,
        fmt::format(
            "invalid `duration` '{}'. Hint: use a whole number with the unit s, m, h or d, such as 2h, up to {}d",
            request.duration, silence_days_max));
  }
  const std::int64_t now = services.clock.date();
  return hosting::Silence{.tenant = call.caller.tenant,
                          .id = services.move_parts.random_secret().substr(0, silence_id_digits),
                          .program = request.program,
                          .rule = request.rule,
                          .key = request.key,
                          .comment = request.comment,
                          .created_by = call.entry->actor,
                          .created_at = now,
                          .expires_at = now + *duration};
}

void audit_silence(const Call& call, const hosting::Silence& silence) {
  call.entry->target = silence.id;
  call.entry->detail = fmt::format("{} until {}", alert_scope_text(silence.program, silence.rule, silence.key),
                                   date_text(silence.expires_at));
  if (!silence.comment.empty()) call.entry->detail += ": " + silence.comment;
}

}  // namespace

void answer_when_distributed(Services& services, const CallPtr& call, const JsonObject& json) {
  if (services.cluster == nullptr) return call->answer(call->route->status, json);
  services.cluster->waiting().add(call->caller.tenant, [&services, call, answer = json]() mutable {
    std::vector<std::string> workers;
    const cluster::View view = services.cluster->coordinator().machines();
    for (const cluster::MachineView& each : view.machines) {
      if (!each.is_silent || each.programs > 0) workers.push_back(each.id());
    }
    if (const std::size_t pending = services.alerts->await_workers(std::move(workers)); pending > 0)
      answer.set("pending_workers", pending);
    call->answer(call->route->status, answer);
  });
}

void create_silence(Services& services, const CallPtr& call) {
  if (services.alerts->options().days == 0) {
    return call->refuse(409, "alert_storage_disabled",
                        "silences require alert storage, which --alert-retention-days 0 disables. Hint: restart the "
                        "server with a retention of at least one day");
  }
  const Result<hosting::Silence> silence = requested_silence(services, *call);
  if (!silence && silence.error().code() == ErrorCode::not_found)
    return call->refuse(404, "pipeline_not_found", silence.error().message());
  if (!silence) return call->refuse(silence.error());
  if (const Result<void> added = services.alerts->add_silence(*silence); !added) return call->refuse(added.error());
  audit_silence(*call, *silence);
  answer_when_distributed(services, call, silence_json(*silence));
}

void list_silences(Services& services, const CallPtr& call) {
  const auto silences = services.alerts->silences(call->caller.tenant);
  if (!silences) return call->refuse(silences.error());
  call->answer(200, JsonObject().set("silences", JsonList::of(*silences, &silence_json)));
}

void delete_silence(Services& services, const CallPtr& call) {
  const auto removed = services.alerts->remove_silence(call->caller.tenant, call->parameters.front());
  if (!removed) return call->refuse(removed.error());
  if (!*removed) {
    return call->refuse(
        404, "silence_not_found",
        "silence not found in this tenant. Hint: it may have expired; GET /api/v1/silences lists the active ones");
  }
  audit_silence(*call, **removed);
  answer_when_distributed(services, call, JsonObject().set("deleted", true));
}

}  // namespace varpulis::server
