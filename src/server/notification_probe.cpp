#include "server/notification_probe.h"

#include <algorithm>
#include <vector>

#include "base/hinted_message.h"
#include "catalog/alert.h"
#include "catalog/alert_envelope.h"
#include "live/redacted_connectors.h"

namespace varpulis::server {
namespace {

/// Brokers, databases and files are excluded: their consumers would process a test as data.
bool is_notification_sink(const sema::BoundSink& sink, const catalog::ConnectorDescriptor* type) {
  if (type == nullptr || type->sinks == nullptr) return false;
  return type->sinks->tells_people || (sink.for_alerts && type->name == "http");
}

/// A row as `.alert` writes it.
data::Rows probe_row(const NotificationProbe& probe, std::int64_t time) {
  constexpr std::string_view rule = "TestNotification";
  auto batch = std::make_shared<data::Batch>();
  batch->schema = catalog::sent_alert_schema();
  batch->rows = 1;
  batch->columns = {data::repeat(data::Value::text(probe.message), 1),
                    data::repeat(data::Value::text(std::string(rule)), 1), data::repeat(data::Value::text("info"), 1)};
  auto keys = std::make_shared<data::Keys>();
  keys->position.push_back(0);
  keys->time.push_back(time);
  // Alertmanager names an alert after the type of its row.
  const std::string_view type = probe.type->name == catalog::alertmanager_type ? rule : "alert";
  return {.batch = std::move(batch),
          .keys = std::move(keys),
          .selection = data::Selection::all(1),
          .type = std::make_shared<const std::string>(type),
          .types = nullptr};
}

Error probe_failure(std::string_view cause) {
  return {ErrorCode::io, std::string(cause.substr(0, cause.find(catalog::retry_separator)))};
}

/// False: the destination has not responded yet.
Result<bool> has_probe_arrived(catalog::Sink& sink) {
  VARPULIS_TRY(const std::uint64_t answered, sink.make_durable());
  // A rejected record counts as durable.
  if (const std::vector<catalog::Refusal> refusals = sink.take_refusals(); !refusals.empty())
    return probe_failure(refusals.front().cause);
  if (answered > 0) return true;
  // The state is empty again once a retry has been answered.
  const std::string state = sink.health().failures > 0 ? sink.state() : std::string();
  if (!state.empty()) return probe_failure(state);
  return false;
}

/// False: it gave up waiting.
Result<bool> deliver_probe(const NotificationProbe& probe, Clock& clock, const std::function<bool()>& may_go_on) {
  constexpr std::int64_t pause = ns_per_s / 100;
  const catalog::SinkHost host{.show = [](std::string_view) {}, .permissions = probe.permissions};
  VARPULIS_TRY(const std::unique_ptr<catalog::Sink> sink, live::open_sink(*probe.type, probe.settings, host));
  std::string lines;
  sink->encode(probe_row(probe, clock.date()), 0, 1, lines);
  VARPULIS_TRY(const catalog::SinkAnswer answer, sink->write({.lines = lines, .count = 1}));
  if (answer.outcome != catalog::SinkAnswer::Outcome::done) return probe_failure(answer.cause);
  sink->hurry();
  while (may_go_on() && clock.wait_until(clock.now() + pause)) {
    VARPULIS_TRY(const bool has_arrived, has_probe_arrived(*sink));
    if (has_arrived) return true;
  }
  return false;
}

}  // namespace

std::string_view ProbeResult::outcome_name() const {
  if (outcome == Outcome::failed) return "failed";
  return outcome == Outcome::delivered ? "delivered" : "unconfirmed";
}

Result<NotificationProbe> probe_for(const plan::Plan& plan, const catalog::Catalog& catalog,
                                    std::string_view connector) {
  std::vector<std::string_view> names;
  const sema::BoundSink* chosen = nullptr;
  for (const sema::BoundSink& sink : plan.sinks) {
    if (!is_notification_sink(sink, catalog.connector(sink.type))) continue;
    if (std::ranges::find(names, sink.connector) != names.end()) continue;
    names.emplace_back(sink.connector);
    if (connector.empty() || sink.connector == connector) chosen = &sink;
  }
  if (names.empty())
    return Error(ErrorCode::invalid_argument,
                 "the program has no notification destination. Hint: add `.alert(to: NAME)` with a connector of type "
                 "http, email, slack, syslog or alertmanager");
  if (chosen == nullptr || (connector.empty() && names.size() > 1)) {
    const std::string fault = connector.empty()
                                  ? fmt::format("the program has {} notification destinations", names.size())
                                  : fmt::format("`{}` is not a notification destination of the program", connector);
    return Error(ErrorCode::invalid_argument,
                 fmt::format("{}. Hint: set `connector` to one of: {}", fault, fmt::join(names, ", ")));
  }
  return NotificationProbe{.type = catalog.connector(chosen->type),
                           .settings = {.connector = chosen->connector,
                                        .type = chosen->type,
                                        .parameters = chosen->parameters,
                                        .formats = &catalog.formats()},
                           .permissions = nullptr,
                           .message = {}};
}

ProbeResult send_probe(const NotificationProbe& probe, Clock& clock, const std::function<bool()>& may_go_on) {
  using Outcome = ProbeResult::Outcome;
  const Result<bool> has_arrived = deliver_probe(probe, clock, may_go_on);
  if (!has_arrived)
    return {.outcome = Outcome::failed,
            .cause = with_default_hint(has_arrived.error().message(),
                                       "check the settings of the destination, and that it is running")};
  if (!*has_arrived)
    return {
        .outcome = Outcome::unconfirmed,
        .cause = "the destination did not respond in time. Hint: check its address, and that no firewall blocks it"};
  const auto delivery = probe.type->sinks->delivery;
  if (delivery != nullptr && delivery(probe.settings) == catalog::Delivery::unconfirmed)
    return {.outcome = Outcome::unconfirmed,
            .cause =
                fmt::format("the message was sent, but {} has no acknowledgments. Hint: look for it at the destination",
                            probe.type->name)};
  return {.outcome = Outcome::delivered};
}

}  // namespace varpulis::server
