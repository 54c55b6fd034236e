// `/api/v1/cluster/pipeline-groups`: pipelines that are deployed and removed together.
#include <nlohmann/json.hpp>

#include "server/cluster/declarations.h"
#include "server/cluster/handlers.h"
#include "server/cluster/json_members.h"
#include "server/cluster/route_reports.h"
#include "server/list_answer.h"
#include "server/shown_source.h"

namespace varpulis::server {
namespace {

DeclaredSource declared(const Cluster& cluster, const std::string& tenant, const std::string& source,
                        std::string_view pipeline) {
  return with_declarations(source, pipeline, cluster.records<tenancy::Connector>(tenant),
                           cluster.parts().compiler.catalog());
}

MemberState placed_state(const hosting::Status& status, std::string machine, std::string address) {
  constexpr std::array<std::string_view, 4> words{"Deploying", "Running", "Failed", "Stopped"};
  return {words.at(static_cast<std::size_t>(status.state)), status.trouble().message, std::move(machine),
          std::move(address)};
}

/// Earlier releases stored groups with members that were never deployed.
MemberState state_of(Services& services, const GroupLayout::Member& member) {
  return member.program.empty() ? MemberState{.trouble = member.failure} : member_state(services, member.program);
}

/// A partitioned pipeline has one placement for each task.
void add_member_placements(Services& services, const GroupLayout::Member& member, JsonList& placements) {
  const MemberState whole = state_of(services, member);
  const ProgramPtr program = services.directory.program(member.program);
  const std::uint32_t tasks = program ? program->partitioning.count : 1;
  const bool has_tasks = tasks > 1 || member.is_independent();
  for (std::uint32_t i = 0; i < tasks; ++i) {
    const bool is_placed = has_tasks && services.cluster != nullptr && whole.status == "Running";
    const MemberState state = is_placed ? member_state(services, hosting::task_id(member.program, i)) : whole;
    JsonObject text;
    text.set("pipeline_name", has_tasks ? hosting::task_id(member.name, i) : member.name)
        .set("worker_id", state.machine)
        .set("worker_address", state.address)
        .set("pipeline_id", member.program)
        .set("status", state.status);
    if (!state.trouble.empty()) text.set("error", state.trouble);
    placements.add(text);
  }
}

}  // namespace

MemberState member_state(Services& services, const std::string& id) {
  const ProgramPtr program = services.directory.program(tenancy::pipeline_of(id));
  if (!program) return {.status = "Stopped", .trouble = "the pipeline has been removed, or has not been deployed yet"};
  if (services.cluster == nullptr) {
    using State = hosting::Status::State;
    const hosting::Status stored{.state = program->is_stopped       ? State::paused
                                          : program->reason.empty() ? State::starting
                                                                    : State::stopped,
                                 .failure = {"error", program->reason}};
    return placed_state(services.worker.status(id).value_or(stored), std::string(local_worker_id), services.own_url);
  }
  const std::optional<cluster::Coordinator::Located> located = services.cluster->coordinator().locate(id);
  if (!located) return {.status = "Deploying"};
  return placed_state(cluster::status_of(located->placement, located->owner()), located->placement.record->machine,
                      located->machine ? located->machine->record->address : std::string());
}

GroupPtr find_group(const Services& services, std::string_view id) {
  GroupPtr found;
  services.directory.read([&](const tenancy::Contents& contents) { found = contents.groups.find(id); });
  return found;
}

std::shared_ptr<const tenancy::Group> group_of(Services& services, const Call& call) {
  std::shared_ptr<const tenancy::Group> group = find_group(services, call.parameters.front());
  if (group && group->tenant == call.caller.tenant) return group;
  call.refuse(404, "group_not_found",
              fmt::format("Pipeline group not found: {}. Hint: GET /api/v1/cluster/pipeline-groups lists the ids",
                          call.parameters.front()));
  return nullptr;
}

std::string_view group_status(Services& services, const GroupLayout& layout) {
  std::size_t running = 0, deploying = 0;
  for (const GroupLayout::Member& member : layout.members) {
    const std::string_view status = state_of(services, member).status;
    running += status == "Running" ? 1U : 0U;
    deploying += status == "Deploying" ? 1U : 0U;
  }
  return running == layout.members.size() ? "running"
         : running > 0                    ? "partially_running"
         : deploying > 0                  ? "deploying"
                                          : "failed";
}

JsonObject group_json(Services& services, const Call& call, const tenancy::Group& group) {
  const GroupLayout layout = GroupLayout::stored(group.layout);
  JsonList placements;
  JsonObject sources;
  for (const GroupLayout::Member& member : layout.members) {
    add_member_placements(services, member, placements);
    sources.set(member.name, shown_source(services, member.source, sees_secrets(call, member.program)));
  }
  const std::vector<RouteReport> routes = route_reports(services, {std::make_shared<const tenancy::Group>(group)});
  // A route that is still `connecting` does not count, so that the status does not flap at startup.
  const auto is_down = [](const RouteReport& each) { return each.status == "down"; };
  std::string_view status = group_status(services, layout);
  if (status == "running" && std::ranges::any_of(routes, is_down)) status = "partially_running";
  JsonObject text;
  text.set("id", group.id).set("name", group.name).set("status", status).set("pipeline_count", layout.members.size());
  text.set("routes", routes_json(services, routes));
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

void list_groups(Services& services, const CallPtr& call) {
  answer_list(*call, "pipeline_groups", records_of<tenancy::Group>(services, call->caller.tenant),
              [&](const tenancy::Group& group) { return group_json(services, *call, group); });
}

void show_group(Services& services, const CallPtr& call, const GroupPtr& group) {
  call->answer(200, group_json(services, *call, *group));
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
