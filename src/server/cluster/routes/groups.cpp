// `/api/v1/cluster/pipeline-groups`: pipelines that are deployed and removed together.
#include <nlohmann/json.hpp>

#include "server/awaited.h"
#include "server/cluster/declarations.h"
#include "server/cluster/handlers.h"
#include "server/cluster/json_members.h"
#include "server/list_answer.h"
#include "server/shown_source.h"
#include "tenancy/make_command.h"

namespace varpulis::server {
namespace {

DeclaredSource declared(const Cluster& cluster, const std::string& tenant, const std::string& source,
                        std::string_view pipeline) {
  return with_declarations(source, pipeline, cluster.records<tenancy::Connector>(tenant),
                           cluster.parts().compiler.catalog());
}

struct MemberState {
  std::string_view status = "Failed";
  std::string trouble = {}, machine = {}, address = {};
};

MemberState state_of(Cluster& cluster, const GroupLayout::Member& member) {
  using State = hosting::Status::State;
  if (member.program.empty()) return {.trouble = member.failure};
  const std::optional<cluster::Coordinator::Located> located = cluster.coordinator().locate(member.program);
  if (!located) return {.status = "Stopped", .trouble = "the pipeline has been removed"};
  const hosting::Status status = cluster::status_of(located->placement, located->owner());
  return {.status = status.state == State::running    ? "Running"
                    : status.state == State::starting ? "Deploying"
                    : status.state == State::paused   ? "Stopped"
                                                      : "Failed",
          .trouble = status.trouble().message,
          .machine = located->placement.record->machine,
          .address = located->machine ? located->machine->record->address : std::string()};
}

Result<void> remove_members(Services& services, const GroupLayout& layout) {
  for (const GroupLayout::Member& member : layout.members) {
    if (const auto program = services.directory.program(member.program))
      VARPULIS_CHECK(services.programs.remove(program));
  }
  return {};
}

/// The group is stored before its first pipeline, so that one that was interrupted can be seen and removed.
Result<void> deploy_members(Services& services, tenancy::Group& group, GroupLayout& layout) {
  const auto store = [&](bool is_new) {
    group.layout = layout.json();
    return services.directory.apply_and_wait(tenancy::Put<tenancy::Group>{.record = group, .must_be_there = !is_new});
  };
  const std::string unsupported = layout.unsupported();
  for (GroupLayout::Member& member : layout.members)
    member.failure = unsupported.empty() ? "the pipeline has not been deployed yet" : unsupported;
  VARPULIS_CHECK(store(true));
  if (!unsupported.empty()) return {};
  for (GroupLayout::Member& member : layout.members) {
    const std::string source = declared(*services.cluster, group.tenant, member.source, member.name).text;
    const auto deployed = awaited<Programs::Deployed>(
        [&](const auto& done) { services.programs.deploy(group.tenant, member.name, source, done, member.affinity); });
    member.program = deployed.program ? deployed.program->id : std::string();
    member.failure = deployed.error      ? deployed.error->message()
                     : deployed.mistakes ? deployed.mistakes->message
                                         : std::string();
    VARPULIS_CHECK(store(false));
  }
  return {};
}

}  // namespace

std::shared_ptr<const tenancy::Group> group_of(Services& services, const Call& call) {
  std::shared_ptr<const tenancy::Group> group = services.cluster->record<tenancy::Group>(call.parameters.front());
  if (group && group->tenant == call.caller.tenant) return group;
  call.refuse(404, "group_not_found",
              fmt::format("Pipeline group not found: {}. Hint: GET /api/v1/cluster/pipeline-groups lists the ids",
                          call.parameters.front()));
  return nullptr;
}

std::string_view group_status(Cluster& cluster, const GroupLayout& layout) {
  std::size_t running = 0, deploying = 0;
  for (const GroupLayout::Member& member : layout.members) {
    const std::string_view status = state_of(cluster, member).status;
    running += status == "Running" ? 1U : 0U;
    deploying += status == "Deploying" ? 1U : 0U;
  }
  return running == layout.members.size() ? "running"
         : running > 0                    ? "partially_running"
         : deploying > 0                  ? "deploying"
                                          : "failed";
}

JsonObject group_json(Services& services, const Call& call, const tenancy::Group& group) {
  Cluster& cluster = *services.cluster;
  const GroupLayout layout = GroupLayout::stored(group.layout);
  JsonList placements;
  JsonObject sources;
  for (const GroupLayout::Member& member : layout.members) {
    const MemberState state = state_of(cluster, member);
    JsonObject text;
    text.set("pipeline_name", member.name)
        .set("worker_id", state.machine)
        .set("worker_address", state.address)
        .set("pipeline_id", member.program)
        .set("status", state.status);
    if (!state.trouble.empty()) text.set("error", state.trouble);
    placements.add(text);
    sources.set(member.name, shown_source(services, member.source, sees_secrets(call, member.program)));
  }
  JsonObject text;
  text.set("id", group.id)
      .set("name", group.name)
      .set("status", group_status(cluster, layout))
      .set("pipeline_count", layout.members.size());
  return text.set("placements", placements).set("sources", sources);
}

std::map<std::string, std::string> groups_by_program(const Cluster& cluster) {
  std::map<std::string, std::string> groups;
  for (const auto& group : cluster.records<tenancy::Group>({})) {
    for (const GroupLayout::Member& member : GroupLayout::stored(group->layout).members)
      groups[member.program] = group->id;
  }
  return groups;
}

void deploy_group(Services& services, const CallPtr& call) {
  Result<GroupLayout> layout = GroupLayout::asked_for(call->body);
  if (!layout) return call->refuse(layout.error());
  if (const std::optional<Error> lack = cluster::lack_of_machines(services.cluster->coordinator().machines(), false))
    return call->refuse(503, "no_workers_available", lack->message(), "Retry-After: 1\r\n");
  tenancy::Group group{.id = tenancy::new_id(services.chance),
                       .tenant = call->caller.tenant,
                       .name = text_member(json_in(call->body), "name"),
                       .created_at = services.clock.date()};
  const Result<void> stored = deploy_members(services, group, *layout);
  if (stored) return call->answer(201, group_json(services, *call, group));
  const Result<void> removed = remove_members(services, *layout);
  call->refuse(removed ? stored.error() : removed.error());
}

void list_groups(Services& services, const CallPtr& call) {
  answer_list(*call, "pipeline_groups", services.cluster->records<tenancy::Group>(call->caller.tenant),
              [&](const tenancy::Group& group) { return group_json(services, *call, group); });
}

void show_group(Services& services, const CallPtr& call, const GroupPtr& group) {
  call->answer(200, group_json(services, *call, *group));
}

void remove_group(Services& services, const CallPtr& call, const GroupPtr& group) {
  if (const Result<void> removed = remove_members(services, GroupLayout::stored(group->layout)); !removed)
    return call->refuse(removed.error());
  services.change(call, tenancy::Remove<tenancy::Group>{.id = group->id},
                  [call] { call->answer(200, R"({"torn_down": true})"); });
}

std::string validation_json(const Cluster& cluster, const std::string& tenant, const std::string& source) {
  const DeclaredSource whole = declared(cluster, tenant, source, "pipeline");
  const Compiler::Compiled compiled = cluster.parts().compiler.compile(tenant, "pipeline", whole.text);
  JsonList diagnostics;
  for (const Json& each : json_in(compiled.findings)) {
    const std::uint64_t line = count_member(each, "line", 1);
    const bool is_own = line > whole.added_lines;
    JsonObject text;
    text.set("severity", text_member(each, "severity") == "error" ? "error" : "warning")
        .set("line", is_own ? line - whole.added_lines : 1)
        .set("column", is_own ? count_member(each, "column", 1) : 1);
    text.set("message", (is_own ? "" : "in a cluster connector: ") + text_member(each, "message"))
        .set("code", text_member(each, "code"));
    if (const std::string hint = text_member(each, "help"); !hint.empty()) text.set("hint", hint);
    diagnostics.add(text);
  }
  return JsonObject().set("valid", compiled.plan != nullptr).set("diagnostics", diagnostics).text();
}

void validate_source(Services& services, const CallPtr& call) {
  call->answer(200,
               validation_json(*services.cluster, call->caller.tenant, text_member(json_in(call->body), "source")));
}

}  // namespace varpulis::server
