#pragma once
#include "server/route.h"

namespace varpulis::server {

// alerts.cpp. The last part of the route's path selects the state to advance to.
Handler search_alerts, show_alert, list_alert_groups, list_alert_rules, show_alert_values, count_alerts;
Handler advance_alert, advance_alert_group, advance_alert_rule;

// silences.cpp
Handler create_silence, list_silences, delete_silence;
/// Responds when the change applies to the next event on every worker, or reports how many have not confirmed it.
void answer_when_distributed(Services& services, const CallPtr& call, const JsonObject& json);

// cluster/routes/alert_calls.cpp
Handler give_alert_view, export_stored_alerts, import_stored_alerts;

}  // namespace varpulis::server
