// What pipelines have found, and what they have seen.
#include "server/route_tables/route_tables.h"
#include "server/routes/handlers.h"

namespace varpulis::server::route_tables {
namespace {

constexpr Route history_table[] = {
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
              "after?: text, "
              "limit?: count(1000)}",
     .gives = "{alerts: [StoredAlert], next?: text, kept: {days: int, bytes: int, bytes_max: int, on_disk: bool, "
              "oldest?: time, "
              "removed: int, missed: int}}",
     .handle = &search_alerts},
    {.method = "GET",
     .path = "/api/v1/alerts/{id}",
     .summary = "Get a stored alert with its events. An event's `step` is an index into `steps`. `told` lists the "
                "notified connectors. `left_out` counts "
                "the events, results and messages omitted because of count or size limits.",
     .gives =
         "{alert: StoredAlert, messages: [text], results: [PlainEvent], told: [text], match?: {id: text, pattern: "
         "text, "
         "within_ms?: int, deadline?: time, timed_out: bool, steps: [{name: text, event_type: text, condition?: text, "
         "absent: bool, repeats: bool}]}, events: [{position: int, timestamp: time, event_type: text, step?: int, "
         "fields: any}], left_out: int}",
     .handle = &show_alert},
    {.method = "GET",
     .path = "/api/v1/pipelines/{id}/recording",
     .summary = "Get a pipeline's most recent input events in an event-time range, with all fields, as JSON Lines. "
                "Returns up to `limit` events "
                "(default: 10,000) and at most 8 MB. The recording is limited by --max-recording, and survives a "
                "restart with --state-dir.",
     .query = "{from?: time, until?: time, limit?: count(100000)}",
     .gives = "{events: text, count: int, first?: time, last?: time, truncated: bool}",
     .handle = &with<program_of, show_recording>},
    {.method = "GET",
     .path = "/api/v1/pipelines/{id}/sample",
     .summary = "Sample the last 20 output rows of a stream, or events of a type. Sampling starts with the first "
                "request and continues for a minute "
                "after each request.",
     .query = "{stream: text}",
     .gives = "{stream: text, rows: [PlainEvent], seen: int}",
     .handle = &with<program_of, show_sample>},
    {.method = "GET",
     .path = "/api/v1/pipelines/{id}/checkpoints",
     .summary = "List the checkpoints on the pipeline's node, newest first. `unsaved_ms` is how long the journal has "
                "held data that no checkpoint covers.",
     .gives = "{checkpoints: [{name: text, bytes: int, saved_at: time}], kept: bool, unsaved_ms?: int}",
     .handle = &with<program_of, list_checkpoints>},
};

}  // namespace

std::span<const Route> history_routes() { return history_table; }

}  // namespace varpulis::server::route_tables
