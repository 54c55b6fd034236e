// The playground, the WebSocket, the page and the reference.
#include "server/route_tables/route_tables.h"
#include "server/routes/handlers.h"

namespace varpulis::server::route_tables {
namespace {

constexpr Route visitor_table[] = {
    {.method = "POST",
     .path = "/api/v1/playground/session",
     .access = Access::open,
     .summary = "Create a session id for the client's own use. No state persists between runs. Requires --playground.",
     .status = 201,
     .gives = "{session_id: text}",
     .handle = &begin_playground},
    {.method = "POST",
     .path = "/api/v1/playground/run",
     .access = Access::open,
     .summary = "Run a program of up to 50,000 bytes on up to 10,000 lines of events. The sandbox has no file or "
                "network access and is limited to "
                "1 GB of memory and 10 seconds.",
     .takes = "{vpl: text, events?: text}",
     .gives = "{ok: bool, events_processed: int, output_events: [OutputEvent], latency_ms: int, diagnostics: "
              "[PlaygroundDiagnostic], truncated?: bool, error?: text}",
     .handle = &run_playground},
    {.method = "POST",
     .path = "/api/v1/playground/validate",
     .access = Access::open,
     .summary = "Validate a program and return its diagnostics.",
     .takes = "{vpl: text}",
     .gives = "{ok: bool, diagnostics: [PlaygroundDiagnostic]}",
     .handle = &validate_in_playground},
    {.method = "GET",
     .path = "/api/v1/playground/examples",
     .access = Access::open,
     .summary = "List the example programs.",
     .gives = "[PlaygroundExample]",
     .handle = &list_examples},
    {.method = "GET",
     .path = "/api/v1/playground/examples/{id}",
     .access = Access::open,
     .summary = "Get an example program with sample events.",
     .gives = "PlaygroundExample",
     .handle = &show_example},

    {.method = "GET",
     .path = "/ws",
     .pace = Pace::quick,
     .summary = "Open a WebSocket for queries, events and results of all the tenant's pipelines. Because browsers "
                "cannot set headers, the API key "
                "can also be passed in the subprotocol or the URL.",
     .status = 101,
     .handle = &open_socket,
     .is_data_path = true},
    {.method = "GET",
     .path = "/api/v1/overview",
     .summary = "Get the status and metrics of the tenant's pipelines, unhealthy pipelines first. `faults` is "
                "the health without open alerts, and `open_alerts` counts the open alerts that are issues.",
     .query = paged,
     .gives = "{summary: text, level: HealthLevel, issues: [HealthIssue], issue_count: int, alerts_revision: int, "
              "faults: {summary: text, level: HealthLevel, issues: [HealthIssue], issue_count: int}, "
              "open_alerts: {count: int, critical: int}, "
              "time: time, sums: Sums, newest_alert?: text, programs: [ProgramOverview], total: int, "
              "pagination: Pagination, coverage?: [{pipeline: text, summary: text}]}",
     .handle = &show_overview},
    {.method = "GET",
     .path = "/api/v1/overview/{id}",
     .summary = "Get the status and metrics of one pipeline, with its connectors, notes and a paginated list of "
                "streams in the format of "
                "`--stats=json`. A `source` above 1 MiB is empty.",
     .query = paged,
     .gives =
         "{program: ProgramOverview, source: text, streams: [StreamNumbers], pagination: Pagination, "
         "sources: [SourceState], sinks: [SinkState], notes: [text], source_omitted?: {bytes: int, changed_at: time}}",
     .handle = &show_program_overview},
    {.method = "GET",
     .path = "/",
     .access = Access::open,
     .pace = Pace::quick,
     .summary = "Redirect to the console (303). A build without the console serves a static notice.",
     .gives_type = "text/html",
     .handle = &show_page},

    {.method = "GET",
     .path = "/api/v1/openapi.json",
     .access = Access::open,
     .summary = "Get this reference as an OpenAPI 3.1 document.",
     .gives = "any",
     .handle = &show_openapi},
};

}  // namespace

std::span<const Route> visitor_routes() { return visitor_table; }

}  // namespace varpulis::server::route_tables
