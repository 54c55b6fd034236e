// Probes, and the pipelines of a tenant.
#include "server/route_tables/route_tables.h"
#include "server/routes/handlers.h"
#include "server/routes/notifications.h"

namespace varpulis::server::route_tables {
namespace {

constexpr Route program_table[] = {
    {.method = "GET",
     .path = "/health",
     .access = Access::open,
     .pace = Pace::quick,
     .summary = "Get the health of the server, its pipelines and their connectors. The overall status is the worst of "
                "them. Names are included on "
                "the --metrics port. A coordinator reports `up` instead of `healthy`, and `down` without workers or "
                "JetStream.",
     .gives =
         R"({status: "healthy" | "up" | "degraded" | "down", uptime_seconds: int, version: text, components: any, troubles?: [any], role?: text, workers?: [any], workers_summary?: any})",
     .handle = &show_health},
    {.method = "GET",
     .path = "/ready",
     .access = Access::open,
     .pace = Pace::quick,
     .summary = "Check readiness: the pipelines are open, the disk is not full, and the server is not shutting down. "
                "Pipeline backlogs and "
                "failures do not affect readiness.",
     .gives =
         R"({status: "ready" | "not_ready", engine_loaded: bool, reason?: text, cause?: Cause, streams_count: int, events_processed: int, output_events_emitted: int})",
     .handle = &show_readiness},
    {.method = "GET",
     .path = "/metrics",
     .access = Access::either,
     .summary = "Get Prometheus metrics for the tenant's pipelines or, with the server's key, for all tenants and the "
                "server itself.",
     .gives_type = "text/plain; version=0.0.4; charset=utf-8",
     .handle = &show_metrics},

    {.method = "GET",
     .path = "/health/live",
     .access = Access::open,
     .pace = Pace::quick,
     .summary = "Check liveness: the server is responding.",
     .gives = R"({status: "ok"})",
     .handle = &show_life},
    {.method = "GET",
     .path = "/health/ready",
     .access = Access::open,
     .pace = Pace::quick,
     .summary = "Check readiness, as `/ready` does. A coordinator also requires a ready worker.",
     .gives =
         R"({status: "ready" | "not_ready", engine_loaded: bool, reason?: text, cause?: Cause, streams_count: int, events_processed: int, output_events_emitted: int})",
     .handle = &show_readiness},
    {.method = "GET",
     .path = "/health/started",
     .access = Access::open,
     .pace = Pace::quick,
     .summary = "Check startup: the previously running pipelines have been resumed.",
     .gives = R"({status: "started" | "starting"})",
     .handle = &show_start},

    {.method = "POST",
     .path = "/api/v1/pipelines",
     .right = Right::deploy,
     .body_bytes_max = Route::large_body,
     .summary = "Deploy a program as a pipeline with the given name. The partition fields are those of `/scale`, and "
                "`files` is that of `/files`.",
     .takes = "{name: text, source: text, partitions?: count(64), partition_key?: text, min_partitions?: count(64), "
              "max_partitions?: count(64), "
              R"(partition_mode?: "shuffle" | "independent", workers?: count(64), min_workers?: count(64), )"
              "max_workers?: count(64), backfill?: bool, files?: [{path: text, content?: text, base64?: text}]}",
     .status = 201,
     .gives = R"({id: text, name: text, status: "running", warnings?: [text]})",
     .handle = &deploy_program,
     .action = "pipeline_deploy"},
    {.method = "GET",
     .path = "/api/v1/pipelines",
     .summary = "List the tenant's pipelines, oldest first. A `source` above 1 MiB is empty here; get the pipeline to "
                "read it.",
     .query = paged,
     .gives = "{pipelines: [Pipeline], total: int, pagination: Pagination}",
     .handle = &list_programs},
    {.method = "GET",
     .path = "/api/v1/pipelines/{id}",
     .summary = "Get a pipeline.",
     .gives = "Pipeline",
     .handle = &with<program_of, show_program>},
    {.method = "DELETE",
     .path = "/api/v1/pipelines/{id}",
     .right = Right::deploy,
     .summary = "Stop a pipeline and delete all its stored data.",
     .gives = "{deleted: bool}",
     .handle = &with<own_program_of, remove_program>,
     .action = "pipeline_delete"},
    {.method = "POST",
     .path = "/api/v1/pipelines/{id}/reload",
     .right = Right::deploy,
     .body_bytes_max = Route::large_body,
     .summary = "Hot-reload a pipeline with a new version of its program, preserving all compatible state. `changes` "
                "reports the effect on each stream. With `refuse_reset`, a version that may lose state is rejected "
                "with 409 `state_reset_refused`. Uploaded files stay unless `files` replaces them.",
     .takes = "{source: text, refuse_reset?: bool, files?: [{path: text, content?: text, base64?: text}]}",
     .gives = "{reloaded: bool, changes: [StreamChange], state_lost: [text], uncertainty?: text, warnings?: [text]}",
     .handle = &with<own_program_of, reload_program>,
     .action = "pipeline_update"},
    {.method = "GET",
     .path = "/api/v1/pipelines/{id}/files",
     .summary = "List the files of tables and lookups that were uploaded with a pipeline.",
     .gives = "{files: [{path: text, bytes: int}], bytes_max: int}",
     .handle = &with<program_of, list_program_files>},
    {.method = "POST",
     .path = "/api/v1/pipelines/{id}/files",
     .right = Right::deploy,
     .body_bytes_max = Route::large_body,
     .summary = "Replace files of tables and lookups, by deploying the same program with them as a new version. `path` "
                "is the path in the program. The files of a pipeline may have 8 MiB in total. `warnings` "
                "reports bad cells, bad lines and duplicate keys.",
     .takes = "{files: [{path: text, content?: text, base64?: text}]}",
     .gives = "{reloaded: bool, changes: [StreamChange], state_lost: [text], uncertainty?: text, warnings?: [text]}",
     .handle = &with<own_program_of, replace_program_files>,
     .action = "pipeline_update"},
    {.method = "POST",
     .path = "/api/v1/notifications/test",
     .right = Right::deploy,
     .body_bytes_max = Route::large_body,
     .summary = "Send one test notification to a destination of a program, without deploying it. `connector` selects "
                "one of several destinations. The network restrictions of deployed pipelines apply. There is one "
                "attempt of up to 10 seconds; `unconfirmed` means that the destination did not acknowledge it.",
     .takes = "{source: text, files?: [{path: text, content?: text, base64?: text}], connector?: text, message?: text}",
     .gives = R"({connector: text, outcome: "delivered" | "unconfirmed" | "failed", cause?: text})",
     .handle = &test_notification,
     .action = "notification_test"},
    {.method = "POST",
     .path = "/api/v1/pipelines/{id}/scale",
     .right = Right::deploy,
     .summary =
         "Change the number of partitions, preserving all state. `max_partitions` turns on automatic scaling by "
         "lag, and a request without it turns that off. With `partition_key`, the program must be partitioned "
         "by that field. `partition_mode` is fixed at deployment. In independent mode, so is `partitions`: `workers` "
         "sets how many workers the tasks occupy (0: all), and `max_workers` turns on automatic scaling.",
     .takes = "{partitions?: count(64), partition_key?: text, min_partitions?: count(64), max_partitions?: count(64), "
              R"(partition_mode?: "shuffle" | "independent", workers?: count(64), min_workers?: count(64), )"
              "max_workers?: count(64)}",
     .gives = "Scaling",
     .handle = &with<own_program_of, scale_program>,
     .action = "pipeline_scale"},
    {.method = "GET",
     .path = "/api/v1/pipelines/{id}/scaling",
     .summary = "Get the number of partitions, the reason for it, and the load and top keys of each task.",
     .gives = "Scaling",
     .handle = &with<program_of, show_program_scaling>},
    {.method = "GET",
     .path = "/api/v1/pipelines/{id}/versions",
     .summary = "List the last ten versions of a pipeline, oldest first.",
     .gives = "{pipeline_id: text, versions: [{version: int, created_at: time, current: bool, source: text}]}",
     .handle = &with<program_of, list_versions>},
    {.method = "POST",
     .path = "/api/v1/pipelines/{id}/rollback",
     .right = Right::deploy,
     .summary =
         "Roll back by deploying an earlier version (default: the previous one) as a new version. `changes` reports "
         "the effect on state, "
         "and `dry_run` previews it. With `from_version`, the request is rejected if a different version is running. "
         "`refuse_reset` applies as for a reload.",
     .takes = "{version?: count, from_version?: count, dry_run?: bool, refuse_reset?: bool}",
     .gives = "{rolled_back: bool, version: int, from_version: int, changes: [StreamChange], state_lost: [text], "
              "uncertainty?: text, warnings?: [text]}",
     .handle = &with<own_program_of, roll_program_back>,
     .action = "pipeline_rollback"},
    {.method = "POST",
     .path = "/api/v1/pipelines/{id}/pause",
     .right = Right::deploy,
     .summary = "Pause a pipeline: save a checkpoint and close its connectors. The pipeline stays paused across server "
                "restarts, and requests that need "
                "it running return 409 `pipeline_paused`. Requires --state-dir.",
     .gives = R"({id: text, name: text, status: "paused"})",
     .handle = &with<own_program_of, pause_program>,
     .action = "pipeline_pause",
     .makes_room = true},
    {.method = "POST",
     .path = "/api/v1/pipelines/{id}/resume",
     .right = Right::deploy,
     .summary = "Resume a paused or failed pipeline from its saved state.",
     .gives = R"({id: text, name: text, status: "running"})",
     .handle = &with<own_program_of, resume_program>,
     .action = "pipeline_resume"},
    {.method = "POST",
     .path = "/api/v1/pipelines/{id}/events",
     .right = Right::inject,
     .pace = Pace::pipelined,
     .summary = "Send an event. The response acknowledges the event and contains its immediate outputs. A retry with "
                "the same `Idempotency-Key` header "
                "is deduplicated and marked `repeated`.",
     .takes = "Event",
     .gives = "{accepted: bool, repeated?: bool, output_events: [OutputEvent]}",
     .handle = &take_event,
     .is_data_path = true},
    {.method = "POST",
     .path = "/api/v1/pipelines/{id}/events-batch",
     .right = Right::inject,
     .pace = Pace::pipelined,
     .body_bytes_max = Route::large_body,
     .summary = "Send a batch of events. `repeated` counts the accepted events that were deduplicated by "
                "`Idempotency-Key` or by their `id`.",
     .takes = "{events: [Event]}",
     .gives = "{accepted: int, rejected: int, errors: [text], output_events: [OutputEvent], repeated?: int, "
              "processing_time_us: int}",
     .handle = &take_events,
     .is_data_path = true},
    {.method = "POST",
     .path = "/api/v1/pipelines/{id}/backfill",
     .right = Right::deploy,
     .pace = Pace::quick,
     .body_bytes_max = Route::large_body,
     .summary = "Send history to a pipeline that was deployed with `backfill`. `offset` counts the earlier events of "
                "this `upload`. Without events, return the pipeline's offset or, with `complete`, start its sources.",
     .query = "{upload: text, offset?: int, alerts?: bool, complete?: bool}",
     .takes = "{events: [Event]}",
     .gives = "{offset: int, rejected: int}",
     .handle = &with<running_program, take_history>},
    {.method = "POST",
     .path = "/api/v1/pipelines/{id}/source-backfill",
     .right = Right::deploy,
     .body_bytes_max = Route::large_body,
     .summary = "Start to warm up the new and reset streams of a program, and those in `streams`, from the pipeline's "
                "Kafka and JetStream sources. The running version continues. When the backfill is `ready`, a reload "
                "with the same `source` completes it.",
     .takes = "{source: text, from: time, streams?: [text]}",
     .status = 202,
     .gives = "SourceBackfill",
     .handle = &with<own_program_of, start_source_backfill>,
     .action = "pipeline_backfill"},
    {.method = "GET",
     .path = "/api/v1/pipelines/{id}/source-backfill",
     .right = Right::deploy,
     .summary = "Get the progress of that backfill. It is discarded after a minute without this request, and by a "
                "restart; its state is then `none`.",
     .gives = "SourceBackfill",
     .handle = &with<own_program_of, show_source_backfill>},
    {.method = "GET",
     .path = "/api/v1/pipelines/{id}/logs",
     .pace = Pace::quick,
     .summary = "Stream a pipeline's new outputs as Server-Sent Events: `{event_type, timestamp, data}`, and alerts as "
                "`event: alert`.",
     .gives_type = "text/event-stream",
     .handle = &follow_results,
     .is_data_path = true},

    {.method = "POST",
     .path = "/api/v1/pipelines/{id}/checkpoint",
     .summary = "Export a pipeline's state as a checkpoint for `restore`.",
     .gives = "{pipeline_id: text, checkpoint: Checkpoint, events_processed: int}",
     .handle = &with<running_program, save_program>},
    {.method = "POST",
     .path = "/api/v1/pipelines/{id}/restore",
     .right = Right::deploy,
     .body_bytes_max = Route::state_body,
     .summary =
         "Replace a pipeline's state with a checkpoint. Streams that are not in the checkpoint start with empty state.",
     .takes = "{checkpoint: Checkpoint}",
     .gives = "{pipeline_id: text, restored: bool, events_restored: int}",
     .handle = &with<running_program, restore_program>,
     .action = "pipeline_update"},
    {.method = "GET",
     .path = "/api/v1/pipelines/{id}/metrics",
     .summary = "Get the number of events that a pipeline has processed and results that it has emitted.",
     .gives = "{pipeline_id: text, events_processed: int, output_events_emitted: int}",
     .handle = &show_numbers},
    {.method = "GET",
     .path = "/api/v1/pipelines/{id}/topology",
     .summary = "Get the graph of a pipeline's streams, sources and sinks.",
     .gives = "{nodes: [TopologyNode], edges: [TopologyEdge], sources: [int], sinks: [int]}",
     .handle = &with<running_program, show_topology>},
    {.method = "GET",
     .path = "/api/v1/pipelines/{id}/dlq",
     .summary = "List a pipeline's dead letters, oldest first: records that could not be parsed and rows that a sink "
                "rejected. `id` is a "
                "comma-separated list; a single id returns the complete record. `connector` matches a source or sink, "
                "`cause` is a substring of "
                "the error, and `from` and `until` filter by the time of storage.",
     .query =
         "{limit?: count(1000), offset?: count, id?: text, connector?: text, cause?: text, from?: time, until?: time}",
     .gives = "{entries: [DeadLetter], total: int, kept: bool, pagination: Pagination}",
     .handle = &with<program_of, list_letters>},
    {.method = "POST",
     .path = "/api/v1/pipelines/{id}/dlq/replay",
     .right = Right::deploy,
     .summary = "Replay dead letters. Records go to the pipeline. Rows go to the sink that rejected them or, with "
                "`to=input`, to the pipeline as "
                "events. Accepted entries leave the queue, and `errors` explains the first 100 failures. The replay "
                "stops after 20 seconds; "
                "`left` counts the entries not attempted.",
     .query = R"({to?: "input", id?: text, connector?: text, cause?: text, from?: time, until?: time})",
     .gives = "{replayed: int, failed: int, left: int, errors: [{id: text, error: text}]}",
     .handle = &with<running_program, replay_letters>,
     .action = "dlq_replay"},
    {.method = "POST",
     .path = "/api/v1/pipelines/{id}/dlq/resubmit",
     .former_path = "/api/v1/pipelines/{id}/dlq/mend",
     .right = Right::deploy,
     .summary = "Resubmit one dead letter with an edited `record`. If the record is accepted, the entry is removed. "
                "Otherwise the entry is "
                "unchanged, and 422 `not_accepted` gives the reason.",
     .takes = R"({id: text, record: text, to?: "input"})",
     .gives = "{replayed: int}",
     .handle = &mend_letter,
     .action = "dlq_mend"},
    {.method = "DELETE",
     .path = "/api/v1/pipelines/{id}/dlq",
     .right = Right::deploy,
     .summary = "Delete the dead letters that match the query, or all if there is no query.",
     .query = "{id?: text, connector?: text, cause?: text, from?: time, until?: time}",
     .gives = "{cleared: bool, removed: int}",
     .handle = &with<program_of, clear_letters>,
     .action = "dlq_clear"},
    {.method = "GET",
     .path = "/api/v1/usage",
     .summary = "Get the tenant's usage and quota.",
     .gives = "{tenant_id: text, events_processed: int, output_events_emitted: int, active_pipelines: int, "
              "paused_pipelines?: int, events_this_month: int, quota: Quota}",
     .handle = &show_usage},
};

}  // namespace

std::span<const Route> program_routes() { return program_table; }

}  // namespace varpulis::server::route_tables
