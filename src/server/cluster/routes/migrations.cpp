// Pipelines that change their machine: those that have, and asking for it.
#include <nlohmann/json.hpp>

#include "cluster/coordinator/task_spread.h"
#include "net/credentials.h"
#include "server/cluster/handlers.h"
#include "server/cluster/json_members.h"
#include "server/list_answer.h"
#include "server/overview_json.h"

namespace varpulis::server {
namespace {

JsonObject migration_json(const cluster::Migration& migration, const std::map<std::string, std::string>& groups,
                          std::int64_t now) {
  using State = cluster::Migration::State;
  const std::string status = migration.state == State::copying     ? "restoring"
                             : migration.state == State::switching ? "switching"
                             : migration.state == State::completed ? "completed"
                                                                   : "failed: " + migration.trouble;
  JsonObject text;
  text.set("id", migration.id).set("pipeline_name", migration.name).set("pipeline_id", migration.program);
  text.set("group_id", groups.contains(migration.program) ? groups.at(migration.program) : "-");
  text.set("source_worker", migration.source)
      .set("target_worker", migration.target)
      .set("status", status)
      .set("reason", name(migration.reason));
  return text.set("elapsed_ms", ((migration.is_over() ? migration.ended : now) - migration.begun) / ns_per_ms);
}

/// The id of the task `NAME#i` or `ID#i`; empty if there is none.
std::string task_to_migrate(Services& services, const std::string& name) {
  const std::size_t mark = std::min(name.rfind('#'), name.size());
  const auto named = services.directory.programs_named(services.own_tenant, name.substr(0, mark));
  const std::string id = named.size() == 1 ? named.front()->id + name.substr(mark) : name;
  // The suffix of a reader's name is not that of its id.
  for (const auto& task : services.directory.source_tasks(tenancy::pipeline_of(id))) {
    if (task->name == name) return task->id;
  }
  return services.cluster->coordinator().locate(id) ? id : std::string();
}

/// By its group and its name there; with the group `-` by its id, or its name among the caller's. Empty: the call was refused.
std::string program_to_migrate(Services& services, const Call& call) {
  const std::string& group_id = call.parameters.front();
  std::string name = net::without_escapes(call.parameters.back());
  if (group_id == "-") {
    const auto named = services.directory.programs_named(services.own_tenant, name);
    if (services.directory.program(name)) return name;
    if (named.size() == 1) return named.front()->id;
    if (std::string task = task_to_migrate(services, name); !task.empty()) return task;
  } else if (const auto group = services.cluster->record<tenancy::Group>(group_id)) {
    const GroupLayout layout = GroupLayout::stored(group->layout);
    const GroupLayout::Member* const found = layout.member_named(name);
    if (found != nullptr && !found->program.empty()) return found->program;
  } else {
    call.refuse(
        404, "group_not_found",
        fmt::format("Pipeline group not found: {}. Hint: GET /api/v1/cluster/pipeline-groups lists the ids", group_id));
    return {};
  }
  call.refuse(404, "pipeline_not_found",
              fmt::format("pipeline not found, or the name is ambiguous: {}. Hint: find its id with `varpulis "
                          "pipelines`, and use that instead of the name",
                          name));
  return {};
}

/// Empty: it can go there.
std::string why_not_to(const cluster::PlacementView& placement, const cluster::MachineView& target,
                       const cluster::View& view) {
  const tenancy::Placement& record = *placement.record;
  const cluster::MachineView* const owner = view.machine(record.machine);
  if (record.has_files)
    return "the pipeline uses local files, so it is pinned to its node. Hint: deploy a version without local files as "
           "a new pipeline";
  if (record.machine == target.id())
    return "the pipeline is already on that worker. Hint: choose another worker from `varpulis cluster status`";
  if (!record.target.empty())
    return fmt::format(
        "a migration to {} is already in progress. Hint: retry when GET /api/v1/cluster/migrations shows that it has "
        "finished",
        record.target);
  if (owner == nullptr || owner->is_silent)
    return "the pipeline's worker is not responding. Hint: check `varpulis cluster status`, and retry when that worker "
           "is back";
  const std::string refusal = target.refusal(record.is_replicated, owner).message;
  return refusal.empty() ? std::string() : fmt::format("{} {}", target.id(), refusal);
}

}  // namespace

void list_migrations(Services& services, const CallPtr& call) {
  const std::map<std::string, std::string> groups = groups_by_program(*services.cluster);
  answer_list(*call, "migrations", services.cluster->coordinator().migrations().all(),
              [&](const cluster::Migration& each) { return migration_json(each, groups, services.clock.now()); });
}

void show_migration(Services& services, const CallPtr& call) {
  const std::vector<cluster::Migration> all = services.cluster->coordinator().migrations().all();
  const auto found = std::ranges::find(all, call->parameters.front(), &cluster::Migration::id);
  if (found == all.end())
    return call->refuse(404, "migration_not_found",
                        fmt::format("Migration not found: {}. Hint: GET /api/v1/cluster/migrations lists the recent "
                                    "migrations",
                                    call->parameters.front()));
  call->answer(200, migration_json(*found, groups_by_program(*services.cluster), services.clock.now()));
}

void migrate_pipeline(Services& services, const CallPtr& call) {
  const std::string id = program_to_migrate(services, *call);
  if (id.empty()) return;
  const std::string target_id = text_member(json_in(call->body), "target_worker_id");
  const cluster::View view = services.cluster->coordinator().machines();
  const cluster::MachineView* const target = view.machine(target_id);
  const std::optional<cluster::Located> located = services.cluster->coordinator().locate(id);
  if (target == nullptr) return refuse_unknown_worker(*call, target_id);
  if (!located)
    return call->refuse(
        404, "pipeline_not_found",
        "the pipeline has been removed. Hint: run `varpulis pipelines`, and deploy it again if it is still needed");
  if (const std::string why = why_not_to(located->placement, *target, view); !why.empty())
    return call->refuse(409, target->record->is_draining ? "worker_draining" : "migration_refused",
                        fmt::format("cannot move {}: {}", located->placement.program->name, why));
  if (located->placement.is_independent_task() &&
      cluster::would_move_back(services.cluster->coordinator().view(), *located->placement.record, *target))
    return call->refuse(
        409, "migration_refused",
        fmt::format(
            "cannot move {}: worker {} is outside the pipeline's number of workers or its affinity, so the task would "
            "move back. Hint: choose a worker that `varpulis scale PIPELINE` lists, or raise --workers",
            located->placement.program->name, target_id));
  const Result<std::string> migration = services.cluster->coordinator().carry_out(
      cluster::relocation(located->placement, target_id, cluster::Reason::manual));
  if (!migration) return call->refuse(migration.error());
  call->answer(202, JsonObject()
                        .set("migration_id", *migration)
                        .set("pipeline", located->placement.program->name)
                        .set("group_id", call->parameters.front())
                        .set("status", "started"));
}

void rebalance(Services& services, const CallPtr& call) {
  cluster::Coordinator& coordinator = services.cluster->coordinator();
  const cluster::View view = coordinator.view();
  std::vector<std::string> ids;
  for (const cluster::Action& action : cluster::plan_rebalance(view)) {
    const Result<std::string> migration = coordinator.carry_out(action);
    // One that has been placed otherwise meanwhile is left to the next call.
    if (!migration && migration.error().code() != ErrorCode::unavailable) return call->refuse(migration.error());
    if (migration) ids.push_back(*migration);
  }
  JsonList passed_over;
  const bool has_stream = services.cluster->engine().has_value();
  for (const cluster::MachineView& each : view.machines) {
    const hosting::Cause reason = each.refusal(has_stream);
    if (!reason.empty()) passed_over.add(add_cause(JsonObject().set("worker_id", each.id()), reason, "reason"));
  }
  JsonObject text = JsonObject().set("migrations_started", ids.size()).set("migration_ids", JsonList::of(ids));
  call->answer(200, text.set("passed_over", passed_over));
}

}  // namespace varpulis::server
