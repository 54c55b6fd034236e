// `/api/v1/notifications/test`: whether the destination of a program's alerts receives them.
#include "server/routes/notifications.h"

#include "server/body.h"
#include "server/notification_probe.h"
#include "server/routes/handlers.h"
#include "server/services.h"
#include "server/trials.h"
#include "server/uploaded_files.h"

namespace varpulis::server {
namespace {

Result<NotificationProbe> requested_probe(const Services& services, const Body& body, const plan::Plan& plan) {
  constexpr std::size_t message_bytes_max = 1000;
  VARPULIS_TRY(const std::optional<std::string> connector, body.text_if_given("connector"));
  VARPULIS_TRY(const std::optional<std::string> message, body.text_if_given("message"));
  VARPULIS_TRY(NotificationProbe probe,
               probe_for(plan, services.move_parts.compiler.catalog(), connector.value_or("")));
  probe.message = message.value_or("This is a test notification from Varpulis.");
  if (probe.message.empty() || probe.message.size() > message_bytes_max)
    return Error(ErrorCode::invalid_argument,
                 fmt::format("`message` must have 1 to {} bytes, got {}. Hint: omit it to send the default message",
                             message_bytes_max, probe.message.size()));
  // The rule of deployed connectors. Without one, every address would be allowed.
  VARPULIS_ASSERT(services.peers.egress != nullptr);
  probe.permissions =
      std::make_shared<const catalog::Permissions>(catalog::Permissions{.egress = services.peers.egress});
  return probe;
}

void answer_probe(const Call& call, const NotificationProbe& probe, const ProbeResult& result) {
  JsonObject answer;
  answer.set("connector", probe.settings.connector).set("outcome", result.outcome_name());
  call.entry->detail = result.outcome_name();
  if (!result.cause.empty()) {
    answer.set("cause", result.cause);
    call.entry->detail += ": " + result.cause;
  }
  call.answer(200, answer);
}

}  // namespace

void test_notification(Services& services, const CallPtr& call) {
  const Result<Body> body = Body::parse(call->body);
  if (!body) return call->refuse(body.error());
  Result<std::string> source = body->text("source");
  if (source) source = with_requested_files(std::move(*source), *body);
  if (!source) return call->refuse(source.error());
  const Compiler::Compiled compiled = services.move_parts.compiler.compile(call->caller.tenant, "test", *source);
  if (!compiled.plan) return refuse_mistakes(*call, compiled.mistakes);
  Result<NotificationProbe> probe = requested_probe(services, *body, *compiled.plan);
  if (!probe) return call->refuse(probe.error());
  call->entry->target = fmt::format("{} ({})", probe->settings.connector, probe->type->name);
  auto send = [&services, call, probe = std::move(*probe)](const std::function<bool()>& may_go_on) {
    answer_probe(*call, probe, send_probe(probe, services.clock, may_go_on));
  };
  if (!services.trials->take_turn(std::string(tenancy::family_of(call->caller.tenant)), call->body.size(),
                                  std::move(send)))
    call->refuse(429, "rate_limited", "too many tests and sandbox runs are queued. Hint: retry in a few seconds",
                 "Retry-After: 5\r\n");
}

}  // namespace varpulis::server
