#include "server/cluster/route_reports.h"

#include <nlohmann/json.hpp>

#include "live/route_plan.h"
#include "server/cluster/group_transports.h"
#include "server/cluster/handlers.h"
#include "telemetry/topology.h"
#include "tenancy/tasks.h"

namespace varpulis::server {
namespace {

void list_routes(const tenancy::Group& group, std::vector<RouteReport>& reports) {
  const GroupLayout layout = GroupLayout::stored(group.layout);
  std::map<const GroupLayout::Route*, std::size_t> listed;
  for (const GroupLayout::Route& route : layout.routes) {
    if (route.transport.empty()) continue;
    const auto [known, is_new] = listed.try_emplace(&layout.first_like(route), reports.size());
    if (is_new)
      reports.push_back({group.id, group.name, route, layout.member_named(route.from)->program,
                         layout.member_named(route.to)->program});
    else std::ranges::copy(route.event_types, std::back_inserter(reports[known->second].route.event_types));
  }
}

void judge_route(RouteReport& report, const KnownNumbers::Known& sender) {
  if (!sender.status || !sender.status->is_active() || !sender.status->waits_for.empty()) return;
  report.status = "connecting";
  report.error.clear();
  if (!sender.numbers || sender.status->state != hosting::Status::State::running) return;
  const std::vector<live::SinkStatistics>& sinks = sender.numbers->sinks;
  const auto sink =
      std::ranges::find(sinks, live::route_connector_name(report.route.to), &live::SinkStatistics::connector);
  if (sink == sinks.end()) {
    report.error = "the sender's worker has not opened the route. Hint: check that it runs the coordinator's release";
    return;
  }
  report.rows = *sink;
  if (sink->state.empty()) {
    report.status = "up";
  } else if (sink->is_failing) {
    report.status = "down";
    report.error = sink->state;
  }
}

/// The pipeline itself, or its independent tasks without the readers.
std::vector<ProgramPtr> route_senders(const Services& services, const std::string& id) {
  const ProgramPtr pipeline = services.directory.program(id);
  if (!pipeline) return {};
  if (!pipeline->partitioning.is_independent) return {pipeline};
  std::vector<ProgramPtr> tasks;
  services.directory.read([&](const tenancy::Contents& contents) { tasks = tenancy::tasks_in(contents.programs, id); });
  tasks.resize(std::min<std::size_t>(tasks.size(), pipeline->partitioning.count));
  return tasks;
}

/// The route has the worst status of its senders, and the sum of their rows if all are known.
void judge_senders(RouteReport& report, std::span<const KnownNumbers::Known> senders) {
  const RouteReport unjudged = report;
  for (std::size_t i = 0; i < senders.size(); ++i) {
    RouteReport own = unjudged;
    judge_route(own, senders[i]);
    if (i == 0 || report.status == "up" || (own.status == "down" && report.status != "down")) {
      report.status = own.status;
      report.error = senders.size() == 1 || own.error.empty() ? own.error : fmt::format("task {}: {}", i, own.error);
    }
    if (i == 0 || !own.rows) {
      report.rows = own.rows;
    } else if (report.rows) {
      report.rows->sent += own.rows->sent;
      report.rows->waiting += own.rows->waiting;
    }
  }
}

/// Returns the id of the route's node, which it adds unless an earlier route to the same peer has.
std::size_t route_node(nlohmann::ordered_json& graph, const live::RouteSpec& route) {
  // The tasks of one sender share a node.
  const std::size_t end = route.is_awaited && !route.is_outgoing ? route.peer_name.rfind('#') : std::string::npos;
  const std::string name = live::route_connector_name(route.peer_name.substr(0, end));
  nlohmann::ordered_json& nodes = graph["nodes"];
  for (std::size_t id = 0; id < nodes.size(); ++id) {
    if (nodes[id]["name"] == name) return id;
  }
  graph[route.is_outgoing ? "sinks" : "sources"].push_back(nodes.size());
  nodes.push_back(
      {{"id", nodes.size()},
       {"name", name},
       {"node_type", route.is_outgoing ? "Sink" : "Source"},
       {"operation_count", 0},
       {"operation_summary", route.is_outgoing ? route.transport : ""},
       {"metrics",
        {{"events_received", 0}, {"events_emitted", 0}, {"events_filtered", 0}, {"processing_time_ns", 0}}}});
  return nodes.size() - 1;
}

}  // namespace

std::vector<RouteReport> route_reports(Services& services, const std::vector<GroupPtr>& groups) {
  std::vector<RouteReport> reports;
  for (const GroupPtr& group : groups) list_routes(*group, reports);
  std::vector<ProgramPtr> senders;
  std::vector<std::size_t> offsets{0};  // in `senders`, by report
  for (RouteReport& report : reports) {
    if (report.route.transport == "nats" && !has_nats(services)) report.route.transport = "direct";
    std::ranges::move(route_senders(services, report.sender), std::back_inserter(senders));
    offsets.push_back(senders.size());
  }
  const std::vector<KnownNumbers::Known> known = services.numbers.ask(senders);
  for (std::size_t i = 0; i < reports.size(); ++i)
    judge_senders(reports[i], std::span(known).subspan(offsets[i], offsets[i + 1] - offsets[i]));
  return reports;
}

JsonList routes_json(Services& services, const std::vector<RouteReport>& reports) {
  return JsonList::of(reports, [&services](const RouteReport& report) {
    const GroupLayout::Route& route = report.route;
    JsonObject text;
    text.set("group_id", report.group_id).set("group_name", report.group_name).set("route_type", "inter-pipeline");
    text.set("source_pipeline", route.from).set("source_worker", member_state(services, report.sender).machine);
    text.set("target_pipeline", route.to).set("target_worker", member_state(services, report.receiver).machine);
    text.set("event_types", JsonList::of(route.event_types)).set("transport", route.transport);
    if (route.transport != "direct") text.set("topic", route.topic + route.subject);
    text.set("status", report.status);
    if (report.rows) text.set("lag_rows", report.rows->waiting).set("rows_delivered", report.rows->sent);
    if (!report.error.empty()) text.set("error", report.error);
    return text;
  });
}

std::string routed_topology(const hosting::Numbers& numbers, const std::vector<live::RouteSpec>& routes) {
  nlohmann::ordered_json graph = telemetry::topology(*numbers.plan, numbers.engine);
  const auto add_edge = [&graph](std::size_t from, std::size_t to, const std::string& type) {
    graph["edges"].push_back({{"from", from}, {"to", to}, {"edge_type", "Route"}, {"label", type}});
  };
  const auto inputs = graph["sources"].get<std::vector<std::size_t>>();
  for (const live::RouteSpec& route : routes) {
    if (route.is_awaited && !route.is_outgoing && !route.peer_name.ends_with("#0")) continue;
    const std::size_t node = route_node(graph, route);
    for (const std::size_t input : inputs) {
      const auto type = graph["nodes"][input]["name"].get<std::string>();
      if (!route.is_outgoing && live::matches_event_type(route.event_types, type)) add_edge(node, input, type);
    }
  }
  for (const plan::Stage& stage : numbers.plan->stages) {
    for (const std::string& type : live::output_types(stage)) {
      const auto route = std::ranges::find_if(routes, [&type](const auto& each) {
        return each.is_outgoing && live::matches_event_type(each.event_types, type);
      });
      if (route != routes.end())
        add_edge(stage.rank, route_node(graph, *route), type);  // the first nodes are the stages
    }
  }
  return graph.dump();
}

}  // namespace varpulis::server
