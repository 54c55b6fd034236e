// What pipelines have seen.
#include "server/route_tables/route_tables.h"
#include "server/routes/handlers.h"

namespace varpulis::server::route_tables {
namespace {

constexpr Route history_table[] = {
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
     .path = "/api/v1/pipelines/{id}/rates",
     .summary = "Get a pipeline's throughput and lag in the last hour, oldest first. Each point counts the events and "
                "results of about 10 seconds. `lag_ms` is the highest age of unread input in that period, and "
                "`sink_lag_ms` that of an undelivered row. A restart or a change of leader clears the history.",
     .gives = "{time: time, points: [{from: time, until: time, events: int, results: int, lag_ms: int, "
              "sink_lag_ms: int}]}",
     .handle = &with<program_of, show_rates>},
    {.method = "GET",
     .path = "/api/v1/pipelines/{id}/sample",
     .summary = "Sample the last 20 output rows of a stream, or events of a type. Sampling starts with the first "
                "request and continues for a minute "
                "after each request.",
     .query = "{stream: text}",
     .gives = "{stream: text, rows: [PlainEvent], seen: int}",
     .handle = &with<program_of, show_sample>},
    {.method = "GET",
     .path = "/api/v1/pipelines/{id}/state",
     .summary = "List the table rows, partial matches and open windows of a running pipeline, ordered by stream and "
                "key. `totals` counts the entries on all pages. To get the next page, set `after` to `next`. Each "
                "request reads a new snapshot of the state. Default `limit`: 100.",
     .query = "{stream?: text, key?: text, after?: text, limit?: count(100000)}",
     .gives =
         R"({totals: [{stream: text, kind: "row" | "match" | "window", count: int}], entries: [any], next?: text})",
     .handle = &with<running_program, inspect_program>},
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
