// Pipeline groups, on a coordinator and on a single server.
#include "server/cluster/handlers.h"
#include "server/route_tables/route_tables.h"

namespace varpulis::server::route_tables {
namespace {

constexpr Route group_table[] = {
    {.method = "POST",
     .path = "/api/v1/cluster/pipeline-groups",
     .right = Right::deploy,
     .summary =
         "Deploy a pipeline group, with the tenant's connectors declared automatically. The request returns when all "
         "pipelines run and all routes are connected. Otherwise it fails with the cause, and nothing stays deployed.",
     .takes =
         R"({name: text, pipelines: [{name: text, source: text, worker_affinity?: text, replicas?: count, partition_key?: text, partition_mode?: "shuffle" | "independent"}], routes?: [{from_pipeline: text, to_pipeline: text, event_types: [text], transport?: "direct" | "nats" | "mqtt", nats_subject?: text, mqtt_topic?: text, mqtt_broker?: text, mqtt_profile?: text}]})",
     .status = 201,
     .gives = "Group",
     .handle = &waiting<deploy_group>,
     .action = "group_deploy"},
    {.method = "GET",
     .path = "/api/v1/cluster/pipeline-groups",
     .summary = "List the tenant's pipeline groups, oldest first.",
     .query = paged,
     .gives = "{pipeline_groups: [Group], total: int, pagination: Pagination}",
     .handle = &list_groups},
    {.method = "GET",
     .path = "/api/v1/cluster/pipeline-groups/{id}",
     .summary = "Get a pipeline group.",
     .gives = "Group",
     .handle = &with<group_of, show_group>},
    {.method = "DELETE",
     .path = "/api/v1/cluster/pipeline-groups/{id}",
     .right = Right::administer,
     .summary = "Delete a group and its pipelines.",
     .gives = "{torn_down: bool}",
     .handle = &waiting<with<group_of, remove_group>>,
     .action = "group_delete"},
    {.method = "POST",
     .path = "/api/v1/cluster/pipeline-groups/{id}/inject",
     .right = Right::inject,
     .summary = "Send an event to a group. The first route that matches the event type (a name, `prefix*` or `*`) "
                "selects the pipeline. If none "
                "matches, the first pipeline receives the event.",
     .takes = "Event",
     .gives = "{routed_to: text, worker_id: text, worker_response: {accepted: bool, output_events: [OutputEvent]}}",
     .handle = &with<group_of, inject_event>},
    {.method = "POST",
     .path = "/api/v1/cluster/pipeline-groups/{id}/inject-batch",
     .right = Right::inject,
     .body_bytes_max = Route::large_body,
     .summary = "Send the contents of an `.evt` or JSON Lines file to a group, routing each event by type. Time "
                "offsets are relative to now.",
     .takes = "{events_text: text}",
     .gives = "{events_sent: int, events_failed: int, output_events: [OutputEvent], errors: [text], "
              "processing_time_us: int}",
     .handle = &waiting<with<group_of, inject_events>>},
    {.method = "GET",
     .path = "/api/v1/cluster/pipeline-groups/{id}/topology",
     .summary = "Get the streams of all pipelines in a group as one graph. Each node has a `pipeline_name`.",
     .gives = "{nodes: [any], edges: [any], sources: [int], sinks: [int]}",
     .handle = &waiting<show_group_topology>},
    {.method = "GET",
     .path = "/api/v1/cluster/pipeline-groups/{id}/dlq",
     .summary = "List a group's dead letters, ordered by pipeline. Each entry has a `pipeline_name`.",
     .query = paged,
     .gives = "{entries: [any], total: int, pagination: Pagination}",
     .handle = &waiting<list_group_letters>},
    {.method = "POST",
     .path = "/api/v1/cluster/pipeline-groups/{id}/dlq/replay",
     .right = Right::deploy,
     .summary = "Replay all dead letters of a group.",
     .gives = "{replayed: int, failed: int, left: int}",
     .handle = &waiting<replay_group_letters>,
     .action = "dlq_replay"},
    {.method = "DELETE",
     .path = "/api/v1/cluster/pipeline-groups/{id}/dlq",
     .right = Right::deploy,
     .summary = "Delete all dead letters of a group.",
     .gives = "{cleared: bool, removed: int}",
     .handle = &waiting<clear_group_letters>,
     .action = "dlq_clear"},
    {.method = "GET",
     .path = "/api/v1/cluster/topology",
     .access = Access::operators,
     .summary = "Get the placement of each group's pipelines on workers, and the routes between them with their lag.",
     .gives =
         "{workers: [{id: text, address: text, status: text, pipeline_groups: [text]}], routes: [GroupRoute], groups: "
         "[{group_id: text, group_name: text, pipelines: [any], routes: [any]}]}",
     .handle = &show_cluster_topology},
};

}  // namespace

std::span<const Route> group_routes() { return group_table; }

}  // namespace varpulis::server::route_tables
