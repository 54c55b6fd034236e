// What a pipeline has, for all of a group together: its graph, and its dead letters.
#include <nlohmann/json.hpp>

#include "cluster/routes/member_routes.h"
#include "live/route_plan.h"
#include "server/awaited.h"
#include "server/cluster/handlers.h"
#include "server/cluster/json_members.h"
#include "server/cluster/route_reports.h"
#include "server/partitions/task_letters.h"

namespace varpulis::server {
namespace {

constexpr std::size_t group_record_bytes = 4096;

using Visit = std::function<Result<void>(const GroupLayout::Member& member)>;

/// Calls `visit` for each pipeline of the group that is there. False: the call was refused.
bool visit_members(Services& services, const Call& call, const Visit& visit) {
  const auto group = group_of(services, call);
  if (!group) return false;
  for (const GroupLayout::Member& each : GroupLayout::stored(group->layout).members) {
    const Result<void> visited = services.directory.program(each.program) ? visit(each) : Result<void>();
    if (visited) continue;
    call.refuse(503, "unavailable", fmt::format("{}: {}", each.name, visited.error().message()), "Retry-After: 1\r\n");
    return false;
  }
  return true;
}

template <typename Request>
Result<typename Request::Answer> ask_worker(Services& services, const Request& request) {
  return awaited<Result<typename Request::Answer>>([&](const auto& done) { services.worker.call(request, done); });
}

/// Its nodes get the numbers behind those that `all` has.
void add_graph(Json& all, const Json& graph, const std::string& pipeline) {
  const std::uint64_t first = all["nodes"].size();
  for (Json node : list_member(graph, "nodes")) {
    node["id"] = first + count_member(node, "id", 0);
    node["pipeline_name"] = pipeline;
    all["nodes"].push_back(std::move(node));
  }
  for (Json edge : list_member(graph, "edges")) {
    for (const char* const end : {"from", "to"}) edge[end] = first + count_member(edge, end, 0);
    all["edges"].push_back(std::move(edge));
  }
  for (const char* const kind : {"sources", "sinks"}) {
    for (const Json& id : list_member(graph, kind)) all[kind].push_back(first + id.get<std::uint64_t>());
  }
}

/// From the route's sink in one pipeline to its source in the other.
void add_route_edge(Json& all, const RouteReport& report) {
  Json edge{{"edge_type", "Route"}, {"label", report.route.transport}, {"status", report.status}};
  if (report.rows) edge["lag_rows"] = report.rows->waiting;
  for (const Json& node : all["nodes"]) {
    const std::string pipeline = text_member(node, "pipeline_name"), name = text_member(node, "name");
    if (pipeline == report.route.from && name == live::route_connector_name(report.route.to)) edge["from"] = node["id"];
    if (pipeline == report.route.to && name == live::route_connector_name(report.route.from)) edge["to"] = node["id"];
  }
  if (edge.contains("from") && edge.contains("to")) all["edges"].push_back(std::move(edge));
}

}  // namespace

void show_group_topology(Services& services, const CallPtr& call) {
  Json all{{"nodes", Json::array()}, {"edges", Json::array()}, {"sources", Json::array()}, {"sinks", Json::array()}};
  const Visit add = [&](const GroupLayout::Member& each) -> Result<void> {
    VARPULIS_TRY(const hosting::Numbers numbers, ask_worker(services, hosting::NumbersCall{each.program}));
    const std::string sender = each.is_independent() ? hosting::task_id(each.program, 0) : each.program;
    auto routes = cluster::routes_of_member(services.directory, call->caller.tenant, sender);
    if (each.is_independent()) std::erase_if(routes, [](const live::RouteSpec& route) { return !route.is_outgoing; });
    add_graph(all, json_in(routed_topology(numbers, routes)), each.name);
    return {};
  };
  if (!visit_members(services, *call, add)) return;
  if (const GroupPtr group = find_group(services, call->parameters.front())) {
    for (const RouteReport& report : route_reports(services, {group})) add_route_edge(all, report);
  }
  call->answer(200, json_text(all));
}

void list_group_letters(Services& services, const CallPtr& call) {
  const Result<Page> page = Page::of(*call);
  if (!page) return call->refuse(400, "invalid_limit", page.error().message());
  JsonList entries;
  std::size_t total = 0, shown = 0;
  const Visit add = [&](const GroupLayout::Member& each) -> Result<void> {
    const hosting::ReadLettersCall read{
        each.program, {}, page->offset - std::min(page->offset, total), page->limit - shown};
    VARPULIS_TRY(const letters::Letters::Page found, ask_worker(services, read));
    for (const letters::Letter& letter : found.letters)
      entries.add_json(fmt::format(R"({{"pipeline_name": {}, {})", json_text(each.name),
                                   letters::to_json(letter, group_record_bytes).substr(1)));
    total += found.total;
    shown += found.letters.size();
    return {};
  };
  if (visit_members(services, *call, add))
    call->answer(200,
                 JsonObject().set("entries", entries).set("total", total).set_json("pagination", page->text(total)));
}

void replay_group_letters(Services& services, const CallPtr& call) {
  letters::Replayed all;
  const Visit replay = [&](const GroupLayout::Member& each) -> Result<void> {
    const auto program = services.directory.program(each.program);
    if (!program) return {};
    VARPULIS_TRY(const letters::Replayed own, replay_by_key_and_wait(services, *program, {}));
    all.accepted += own.accepted;
    all.failed += own.failed;
    all.left += own.left;
    return {};
  };
  if (visit_members(services, *call, replay))
    call->answer(200, JsonObject().set("replayed", all.accepted).set("failed", all.failed).set("left", all.left));
}

void clear_group_letters(Services& services, const CallPtr& call) {
  std::uint64_t removed = 0;
  const Visit clear = [&](const GroupLayout::Member& each) -> Result<void> {
    VARPULIS_TRY(const std::uint64_t own, ask_worker(services, hosting::RemoveLettersCall{each.program}));
    removed += own;
    return {};
  };
  if (visit_members(services, *call, clear))
    call->answer(200, JsonObject().set("cleared", true).set("removed", removed));
}

}  // namespace varpulis::server
