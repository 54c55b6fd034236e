// What authors ask about a program before it is deployed.
#include "server/route_tables/route_tables.h"
#include "server/routes/handlers.h"

namespace varpulis::server::route_tables {
namespace {

constexpr Route trial_table[] = {
    {.method = "POST",
     .path = "/api/v1/sandbox/infer",
     .body_bytes_max = Route::large_body,
     .summary = "Read a file in a sandbox, with the options of `varpulis infer`. The response lists the earliest "
                "`limit` events (default: 1,000; at most 24 MB) in event-time order, as the ingestion routes accept "
                "them; `truncated` indicates more. `time_field` is set if the time field had to be detected.",
     .takes = R"({events: text, format?: "jsonl" | "csv" | "evt", event_type?: text, type_field?: "auto" | "none", )"
              R"(time_field?: text, time_format?: text, time_zone?: text, decimal?: "auto" | "comma" | "point", )"
              R"(columns?: [{name: text, type: "int" | "float" | "str" | "bool"}], header_line?: count, )"
              "sheet?: text, limit?: count(100000)}",
     .gives = "{declarations: text, has_times: bool, time_field?: text, "
              "events: [{event_type: text, timestamp: time, fields: any}], truncated: bool, "
              "bad_records: [{line: int, cause: text}], bad_record_count: int, notes: [{text: text, warning: bool}]}",
     .handle = &run_tenant_trial},
    {.method = "POST",
     .path = "/api/v1/sandbox/run",
     .former_path = "/api/v1/trials/run",
     .body_bytes_max = Route::large_body,
     .summary = "Run a program in a sandbox, as `varpulis simulate` does: from empty state, in event-time order, "
                "without opening connectors. The "
                "limits are 10 seconds and 1 GB of memory. `event_type` applies to records without a type. The "
                "response lists the first `limit` "
                "results and alerts (default: 1,000) and 100 bad records; `truncated` indicates more results or "
                "alerts. `error` explains why a "
                "valid program could not run, for example because `.enrich` asks a database. In all sandbox routes, "
                "`events` can be a binary file as a data URL: `data:application/octet-stream;base64,...`."
                " The program reads the `files` of the request, and those that were uploaded with `pipeline`, in its "
                "`version`.",
     .query = "{pipeline?: text, version?: count}",
     .takes = R"({source: text, events?: text, format?: "jsonl" | "csv" | "evt", event_type?: text, )"
              "files?: [{path: text, content?: text, base64?: text}], "
              "limit?: count(10000)}",
     .gives = "{ok: bool, diagnostics: [Diagnostic], error?: text, events: int, results: [OutputEvent], "
              "result_count: int, alerts: [Alert], alert_count: int, streams: [{name: text, rows_in: int, "
              "rows_out: int, results: int}], bad_records: [{line: int, cause: text}], bad_record_count: int, "
              "operators: [{stream: text, text: text, rows_in: int, rows_out: int}], event_types: [text], "
              "notes: [text], truncated: bool}",
     .handle = &run_tenant_trial},
    {.method = "POST",
     .path = "/api/v1/sandbox/whynot",
     .former_path = "/api/v1/trials/whynot",
     .body_bytes_max = Route::large_body,
     .summary = "Explain why the stream `rule` did not match the events, and which changes would produce a match. "
                "`where`, `around` and `span` "
                "correspond to the options of `varpulis whynot`, and `text` is that command's output.",
     .query = "{pipeline?: text, version?: count}",
     .takes = R"({source: text, events: text, format?: "jsonl" | "csv" | "evt", event_type?: text, rule: text, )"
              "where?: text, around?: text, span?: text, files?: [{path: text, content?: text, base64?: text}]}",
     .gives = "{matched: bool, answer: WhyNot, text: text}",
     .handle = &run_tenant_trial},
    {.method = "POST",
     .path = "/api/v1/sandbox/compare",
     .former_path = "/api/v1/trials/compare",
     .body_bytes_max = Route::large_body,
     .summary = "Compare `source` with `old_source` on the given events, as `varpulis compare --order time` does. The "
                "response lists gained, lost "
                "and changed results and alerts, up to `limit` of each (default: 100). Only `source` reads `files`.",
     .query = "{pipeline?: text, version?: count}",
     .takes = R"({old_source: text, source: text, events: text, format?: "jsonl" | "csv" | "evt", )"
              "event_type?: text, limit?: count(1000), files?: [{path: text, content?: text, base64?: text}]}",
     .gives = "{gained: [DifferingAlert], lost: [DifferingAlert], changed: [DifferingAlert], events: int, "
              "same_count: int, gained_count: int, lost_count: int, changed_count: int, notes: [text]}",
     .handle = &run_tenant_trial},
    {.method = "POST",
     .path = "/api/v1/sandbox/backtest",
     .body_bytes_max = Route::large_body,
     .summary = "Score a program against known incidents, as `varpulis backtest --format json` does. `incidents` is "
                "CSV or JSON Lines with `start` and `end`. `vary` (such as `limit=70..110:5`), `rules` and `split` "
                "correspond to that command's options. `combinations` is ordered by F1 on the training set "
                "(`earlier`); `later` is the test set, and `as_written` is the baseline.",
     .query = "{pipeline?: text, version?: count}",
     .takes = R"({source: text, events: text, format?: "jsonl" | "csv" | "evt", event_type?: text, )"
              "incidents: text, vary?: [text], rules?: [text], split?: text, "
              "files?: [{path: text, content?: text, base64?: text}]}",
     .gives = "{chosen_on: text, reported_on: text, earlier: BacktestPeriod, later: BacktestPeriod, "
              "chosen?: BacktestCombination, as_written: BacktestCombination, combinations: [BacktestCombination], "
              "notes: [text]}",
     .handle = &run_tenant_trial},
    {.method = "POST",
     .path = "/api/v1/sandbox/test",
     .former_path = "/api/v1/trials/test",
     .body_bytes_max = Route::large_body,
     .summary = "Run a scenario as `varpulis test` does. `source` replaces the `program` section, which can be "
                "omitted. If the output differs, "
                "`rewritten` is the scenario updated to expect the actual output.",
     .query = "{pipeline?: text, version?: count}",
     .takes = "{source: text, scenario: text, files?: [{path: text, content?: text, base64?: text}]}",
     .gives = "{passed: bool, title: text, explanation: text, rewritten?: text}",
     .handle = &run_tenant_trial},
    {.method = "POST",
     .path = "/api/v1/pipelines/{id}/plan",
     .body_bytes_max = Route::large_body,
     .summary = "Preview how reloading the pipeline with this program would affect the state of each stream. Nothing "
                "is changed.",
     .takes = "{source: text, files?: [{path: text, content?: text, base64?: text}]}",
     .gives = "{from_version: int, changes: [StreamChange], state_lost: [text], uncertainty?: text}",
     .handle = &with<program_of, plan_version>},
    {.method = "POST",
     .path = "/api/v1/pipelines/{id}/verify",
     .summary =
         "Run the pipeline's recorded input in arrival order and in event-time order, and compare the alerts, as "
         "`varpulis verify` does. It covers the latest 8 MB of input. The response lists up to `limit` alerts "
         "and senders (default: 20). `ignore` is a comma-separated list of fields. Nothing is changed.",
     .takes = "{limit?: count(1000), ignore?: text}",
     .is_body_optional = true,
     .gives =
         "{verified: bool, events: int, from?: time, until?: time, same_count: int, missed_count: int, "
         "false_count: int, changed_count: int, "
         R"(alerts: [{kind: "missed" | "false" | "changed", event_type: text, timestamp: time, text: text, )"
         "causes: [{sender: text, event_type: text, timestamp: time, offset_ms: int}]}], sender_count: int, "
         "senders: [{sender: text, late_events: int, late_ms: int, early_events: int, early_ms: int, alerts: int}], "
         R"(recommendation?: {setting: "per_key" | "out_of_order" | "max_delay", value: text, )"
         "edits: [{stream?: text, text: text}], remaining: int, side_effects: int}, notes: [text], text: text}",
     .handle = &with<program_of, verify_pipeline>},
    {.method = "GET",
     .path = "/api/v1/lsp",
     .pace = Pace::quick,
     .summary = "Open a WebSocket to the language server. Each message is a Language Server Protocol message without "
                "headers. Authenticate as for "
                "`/ws`. Commands are not executed. A tenant can have 16 connections with 8 documents each.",
     .status = 101,
     .handle = &open_editor},
};

}  // namespace

std::span<const Route> trial_routes() { return trial_table; }

}  // namespace varpulis::server::route_tables
