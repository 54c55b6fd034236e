// The open alerts of a program's ports. They belong to the connector's name, so they follow a change of its URL.
#include "live/open_alerts.h"
#include "live/sink_ports.h"

namespace varpulis::live {

void SinkPorts::resolve_alerts(const std::string& name, const std::string& key, EventTime time) {
  for (const Named& each : ports_) {
    if (OpenAlerts* const alerts = each.port->open_alerts()) alerts->resolve(name, key, time, clock_->date());
  }
}

void SinkPorts::adopt_open_alerts(std::string_view connector, Result<OpenAlerts> loaded) {
  for (const Named& each : ports_) {
    if (!loaded || each.connector != connector || each.port->open_alerts() == nullptr) continue;
    loaded->make_all_due();
    *each.port->open_alerts() = std::move(*loaded);
    return;
  }
  if (!tell_) return;
  tell_(fmt::format("{}: open alerts are no longer resent and will expire in Alertmanager: {}", connector,
                    loaded ? fmt::format("the connector was removed from the program with {} open", loaded->size())
                           : std::string(loaded.error().message())));
}

}  // namespace varpulis::live
