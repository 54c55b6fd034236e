#pragma once
// What the table of a coordinator's routes refers to, by file.
#include "server/cluster/cluster.h"
#include "server/cluster/group_layout.h"
#include "server/routes/handlers.h"
#include "server/services.h"

namespace varpulis::server {

/// Has a thread of Cluster::waiting() do it, or refuses the call.
inline void answer_later(Services& services, const CallPtr& call, std::function<void()> work) {
  hosting::WorkQueue& queue = services.cluster == nullptr ? services.waiting : services.cluster->waiting();
  if (!queue.try_add(call->caller.tenant, std::move(work)))
    call->refuse(503, "unavailable", "too many of your requests are queued. Hint: retry with backoff",
                 "Retry-After: 1\r\n");
}

/// Runs a handler that waits for workers on such a thread.
template <Handler* Handle>
void waiting(Services& services, const CallPtr& call) {
  answer_later(services, call, [&services, call] { Handle(services, call); });
}

/// As Cluster::records(), also on a single server.
template <typename Record>
[[nodiscard]] std::vector<std::shared_ptr<const Record>> records_of(const Services& services, std::string_view tenant) {
  std::vector<std::shared_ptr<const Record>> all;
  services.directory.read([&](const tenancy::Contents& contents) {
    const auto& table = tenancy::Contents::table_of<Record>(contents);
    all = tenant.empty() ? table.all() : table.of(tenant);
  });
  return all;
}

using GroupPtr = std::shared_ptr<const tenancy::Group>;
using GroupHandler = void(Services& services, const CallPtr& call, const GroupPtr& group);

// routes/worker_calls.cpp
Handler admit_node, register_worker, hear_worker, give_workload, give_routing_snapshot, take_alerts, take_results,
    give_model;

// routes/workers.cpp
Handler list_workers, show_worker, forget_worker, drain_worker, restart_worker, rescale;
[[nodiscard]] JsonObject worker_json(Cluster& cluster, const cluster::MachineView& machine);
void refuse_unknown_worker(const Call& call, std::string_view id);

// routes/group_deployment.cpp
Handler deploy_group;
GroupHandler remove_group;

// routes/groups.cpp
Handler list_groups, validate_source;
GroupHandler show_group;
/// The worker id that a single server reports.
inline constexpr std::string_view local_worker_id = "local";
struct MemberState {
  std::string_view status = "Failed";
  std::string trouble = {}, machine = {}, address = {};
};
/// Of a pipeline, or in a cluster also of a task.
[[nodiscard]] MemberState member_state(Services& services, const std::string& id);
/// Null if there is none.
[[nodiscard]] GroupPtr find_group(const Services& services, std::string_view id);
/// The one that the path names; null: it is none of the caller's, and the call was refused.
[[nodiscard]] GroupPtr group_of(Services& services, const Call& call);
[[nodiscard]] JsonObject group_json(Services& services, const Call& call, const tenancy::Group& group);
[[nodiscard]] std::string_view group_status(Services& services, const GroupLayout& layout);
/// The ids of groups, by those of their programs.
[[nodiscard]] std::map<std::string, std::string> groups_by_program(const Cluster& cluster);
[[nodiscard]] std::string validation_json(const Cluster& cluster, const std::string& tenant, const std::string& source);

// routes/group_events.cpp
GroupHandler inject_event, inject_events;

// routes/group_unions.cpp
Handler show_group_topology, list_group_letters, replay_group_letters, clear_group_letters;

// routes/migrations.cpp
Handler list_migrations, show_migration, migrate_pipeline, rebalance;

// routes/connectors.cpp
Handler list_connectors, show_connector, add_connector, change_connector, remove_connector;
[[nodiscard]] JsonObject connector_json(const tenancy::Connector& connector);

// routes/models.cpp
Handler list_models, add_model, remove_model, download_model;
[[nodiscard]] JsonObject model_json(const tenancy::Model& model);
/// Its file; the record is the caller's to write.
[[nodiscard]] Result<void> keep_model(Services& services, const tenancy::Model& model, const std::string& bytes);
[[nodiscard]] Result<std::string> bytes_of(const Cluster& cluster, const tenancy::Model& model);
/// Fails if the file does not match the record.
[[nodiscard]] Result<std::string> verified_bytes_of(const Cluster& cluster, const tenancy::Model& model);

// routes/backups.cpp
Handler give_cluster_copy, save_for_backup, take_restoration;

// routes/cluster_reports.cpp
Handler show_cluster_status, show_summary, show_cluster_topology, show_pipeline_metrics, show_prometheus, show_scaling,
    show_raft, show_raft_metrics, show_raft_member;
[[nodiscard]] std::string pipeline_metrics_json(Services& services);

// routes/chat.cpp
Handler answer_question, show_chat_settings, change_chat_settings;

}  // namespace varpulis::server
