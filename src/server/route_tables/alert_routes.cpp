// Stored alerts, their lifecycle and silences. Triage stays available while disk or memory are short.
#include "server/route_tables/route_tables.h"
#include "server/routes/alert_handlers.h"

namespace varpulis::server::route_tables {
namespace {

constexpr Route alert_route_table[] = {
    {.method = "GET",
     .path = "/api/v1/alerts",
     .summary = "Search the tenant's stored alerts, most recently stored first. Alerts are `.alert` messages and "
                "matches that produced output. "
                "`pipeline` is an id; `value` is a substring of any value or message, or `field=value`; `from` and "
                "`until` are event times. Pass "
                "`next` as `before` to get the next page; even a short or empty page may have a `next`. `removed` "
                "counts alerts evicted by age or "
                "size, and `missed` counts alerts that were never stored.",
     .query = "{pipeline?: text, rule?: text, key?: text, value?: text, from?: time, until?: time, before?: text, "
              "after?: text, state?: [AlertState], severity?: [AlertSeverity], group?: text, limit?: count(1000)}",
     .gives = "{alerts: [StoredAlert], next?: text, kept: {days: int, bytes: int, bytes_max: int, on_disk: bool, "
              "oldest?: time, "
              "removed: int, missed: int}}",
     .handle = &search_alerts},
    {.method = "GET",
     .path = "/api/v1/alerts/{id}",
     .summary = "Get a stored alert with its events; a group id selects the group's newest alert. An event's `step` is "
                "an index into `steps`. `told` lists the "
                "notified connectors. `left_out` counts "
                "the events, results and messages omitted because of count or size limits.",
     .gives =
         "{alert: StoredAlert, messages: [text], results: [PlainEvent], told: [text], match?: {id: text, pattern: "
         "text, "
         "within_ms?: int, deadline?: time, timed_out: bool, steps: [{name: text, event_type: text, condition?: text, "
         "absent: bool, repeats: bool}]}, events: [{position: int, timestamp: time, event_type: text, step?: int, "
         "fields: any, types?: FieldTypes}], left_out: int}",
     .handle = &show_alert},
    {.method = "POST",
     .path = "/api/v1/alerts/{id}/acknowledge",
     .right = Right::deploy,
     .summary = "Acknowledge an alert. `changed` is 0 if it is already acknowledged or resolved.",
     .takes = "{comment?: text}",
     .is_body_optional = true,
     .gives = "{changed: int, state: AlertState, alert: StoredAlert}",
     .handle = &advance_alert,
     .action = "alert_acknowledge",
     .makes_room = true},
    {.method = "POST",
     .path = "/api/v1/alerts/{id}/resolve",
     .right = Right::deploy,
     .summary = "Resolve an alert. `changed` is 0 if it is already resolved.",
     .takes = "{comment?: text}",
     .is_body_optional = true,
     .gives = "{changed: int, state: AlertState, alert: StoredAlert}",
     .handle = &advance_alert,
     .action = "alert_resolve",
     .makes_room = true},
    {.method = "GET",
     .path = "/api/v1/alerts/{id}/values",
     .summary = "Get one numeric field of the recorded events with the alert's key, around the match (`from` to "
                "`until`). Default: the field that the rule compares. `where` lists the values that select the events. "
                "A threshold has no `value` if the alert does not reveal it. `recording` reports whether the recording "
                "covers the match; `matched` comes from the alert and does not depend on it.",
     .query = "{field?: text, event_type?: text}",
     .gives = "{fields: [{event_type: text, field: text}], series?: {event_type: text, field: text, "
              "where: [{field: text, value: any}]}, from: time, until: time, "
              "points: [{timestamp: time, value: number}], matched: [{timestamp: time, value?: number}], "
              R"(thresholds: [{comparison: "<" | "<=" | ">" | ">=", value?: number, expression?: text}], )"
              R"(recording: "complete" | "partial" | "expired" | "disabled" | "unknown_key" | "unavailable", )"
              "truncated: bool, reason?: text}",
     .handle = &show_alert_values},
    {.method = "GET",
     .path = "/api/v1/alert-histogram",
     .summary = "Count all stored alerts that match a filter, in up to 60 periods of event time. Filters work as for "
                "alerts. Each bucket includes its `from` and `until`.",
     .query = "{pipeline?: text, rule?: text, key?: text, value?: text, from?: time, until?: time, "
              "state?: [AlertState], severity?: [AlertSeverity], group?: text}",
     .gives = "{total: int, interval_ms: int, buckets: [{from: time, until: time, count: int}]}",
     .handle = &count_alerts},
    {.method = "GET",
     .path = "/api/v1/alert-groups",
     .summary = "List alert groups, the one with the most recently stored alert first. Filters and pages work as for "
                "alerts. `newest` is the id of the tenant's last alert.",
     .query = "{pipeline?: text, rule?: text, key?: text, state?: [AlertState], severity?: [AlertSeverity], "
              "before?: text, limit?: count(1000)}",
     .gives = "{groups: [AlertGroup], next?: text, newest?: text}",
     .handle = &list_alert_groups},
    {.method = "POST",
     .path = "/api/v1/alert-groups/{id}/acknowledge",
     .right = Right::deploy,
     .summary = "Acknowledge the open alerts of a group, except those stored after the alert `through`.",
     .takes = "{comment?: text, through?: text}",
     .is_body_optional = true,
     .gives = "{changed: int, state: AlertState, group: AlertGroup}",
     .handle = &advance_alert_group,
     .action = "alert_group_acknowledge",
     .makes_room = true},
    {.method = "POST",
     .path = "/api/v1/alert-groups/{id}/resolve",
     .right = Right::deploy,
     .summary = "Resolve the open and acknowledged alerts of a group, except those stored after the alert `through`.",
     .takes = "{comment?: text, through?: text}",
     .is_body_optional = true,
     .gives = "{changed: int, state: AlertState, group: AlertGroup}",
     .handle = &advance_alert_group,
     .action = "alert_group_resolve",
     .makes_room = true},
    {.method = "GET",
     .path = "/api/v1/alert-rules",
     .summary = "Count the stored alerts of each rule. Rules with open alerts come first, ordered by severity.",
     .gives = "{rules: [AlertRule], newest?: text}",
     .handle = &list_alert_rules},
    {.method = "POST",
     .path = "/api/v1/alert-rules/acknowledge",
     .right = Right::deploy,
     .summary = "Acknowledge the open alerts of a rule, except those stored after the alert `through`. `pipeline` is "
                "an id or name.",
     .takes = "{rule: text, pipeline?: text, key?: text, comment?: text, through?: text}",
     .gives = "{changed: int}",
     .handle = &advance_alert_rule,
     .action = "alert_rule_acknowledge",
     .makes_room = true},
    {.method = "POST",
     .path = "/api/v1/alert-rules/resolve",
     .right = Right::deploy,
     .summary = "Resolve the open and acknowledged alerts of a rule, except those stored after the alert `through`. "
                "`pipeline` is an id or name.",
     .takes = "{rule: text, pipeline?: text, key?: text, comment?: text, through?: text}",
     .gives = "{changed: int}",
     .handle = &advance_alert_rule,
     .action = "alert_rule_resolve",
     .makes_room = true},
    {.method = "POST",
     .path = "/api/v1/silences",
     .right = Right::deploy,
     .summary = "Silence a rule for a `duration` such as 2h: its new alerts are stored but not sent. Without `key` or "
                "`pipeline`, all keys or pipelines match.",
     .takes = "{rule: text, key?: text, pipeline?: text, duration: text, comment?: text}",
     .status = 201,
     .gives = "Silence",
     .handle = &create_silence,
     .action = "silence_create",
     .makes_room = true},
    {.method = "GET",
     .path = "/api/v1/silences",
     .summary = "List the active silences, newest first.",
     .gives = "{silences: [Silence]}",
     .handle = &list_silences},
    {.method = "DELETE",
     .path = "/api/v1/silences/{id}",
     .right = Right::deploy,
     .summary = "End a silence.",
     .gives = "{deleted: bool, pending_workers?: int}",
     .handle = &delete_silence,
     .action = "silence_delete"},
};

}  // namespace

std::span<const Route> alert_routes() { return alert_route_table; }

}  // namespace varpulis::server::route_tables
