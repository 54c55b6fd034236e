#include "server/cluster/group_layout.h"

#include <nlohmann/json.hpp>

#include "live/route_plan.h"
#include "server/cluster/json_members.h"

namespace varpulis::server {
namespace {

/// A depth-first search along the routes.
struct RouteWalk {
  explicit RouteWalk(const GroupLayout& layout) {
    for (const GroupLayout::Member& each : layout.members) visit(layout, each);
  }

  void visit(const GroupLayout& layout, const GroupLayout::Member& from) {
    if (std::ranges::find(order, &from) != order.end()) return;
    if (const auto first = std::ranges::find(path, from.name); first != path.end()) {
      cycle = fmt::format("{} -> {}", fmt::join(first, path.end(), " -> "), from.name);
      return;
    }
    path.push_back(from.name);
    for (const GroupLayout::Route& route : layout.routes) {
      if (route.from == from.name) visit(layout, *layout.member_named(route.to));
    }
    path.pop_back();
    order.push_back(&from);
  }

  std::vector<const GroupLayout::Member*> order;
  std::vector<std::string> path;
  std::string cycle;
};

Result<void> check_event_types(const GroupLayout::Route& route) {
  const auto is_valid = [](const std::string& pattern) {
    return !pattern.empty() && pattern.find('*') >= pattern.size() - 1;
  };
  if (!route.event_types.empty() && std::ranges::all_of(route.event_types, is_valid)) return {};
  return Error(ErrorCode::invalid_argument,
               fmt::format("route from `{}` to `{}`: invalid `event_types` [{}]. Hint: list names, `prefix*` or `*`",
                           route.from, route.to, fmt::join(route.event_types, ", ")));
}

}  // namespace

GroupLayout GroupLayout::stored(std::string_view json) {
  const Json all = json_in(json);
  GroupLayout layout;
  for (const Json& each : list_member(all, "pipelines")) {
    layout.members.push_back({.name = text_member(each, "name"),
                              .source = text_member(each, "source"),
                              .affinity = text_member(each, "worker_affinity"),
                              .partition_key = text_member(each, "partition_key"),
                              .replicas = count_member(each, "replicas", 1),
                              .program = text_member(each, "pipeline_id"),
                              .failure = text_member(each, "error"),
                              .partition_mode = text_member(each, "partition_mode")});
  }
  for (const Json& each : list_member(all, "routes")) {
    Route route{.from = text_member(each, "from_pipeline"),
                .to = text_member(each, "to_pipeline"),
                .subject = text_member(each, "nats_subject"),
                .transport = text_member(each, "transport"),
                .topic = text_member(each, "mqtt_topic"),
                .broker = text_member(each, "mqtt_broker"),
                .profile = text_member(each, "mqtt_profile")};
    for (const Json& type : list_member(each, "event_types")) {
      if (type.is_string()) route.event_types.push_back(type.get<std::string>());
    }
    layout.routes.push_back(std::move(route));
  }
  return layout;
}

Result<GroupLayout> GroupLayout::asked_for(std::string_view json) {
  const auto wrong = [](std::string why) { return Error(ErrorCode::invalid_argument, std::move(why)); };
  GroupLayout layout = stored(json);
  if (layout.members.empty() || layout.members.size() > members_max)
    return wrong(fmt::format("a group must have 1 to {} pipelines, got {}", members_max, layout.members.size()));
  for (Member& each : layout.members) {
    if (layout.member_named(each.name) != &each)
      return wrong(
          fmt::format("duplicate pipeline name `{}` in the group. Hint: give each pipeline a unique name", each.name));
    if (each.replicas == 0) return wrong(fmt::format("`replicas` of `{}` must be at least 1, got 0", each.name));
    each.program.clear();
    each.failure.clear();
  }
  if (layout.routes.size() > routes_max)
    return wrong(fmt::format("a group may have {} routes, got {}. Hint: list several event types in one route",
                             routes_max, layout.routes.size()));
  for (const Route& route : layout.routes) {
    if (layout.member_named(route.to) == nullptr)
      return wrong(fmt::format(
          "route target `{}` is not in the group. Hint: set `to_pipeline` to a name from `pipelines`", route.to));
    if (!layout.is_external(route)) {
      VARPULIS_CHECK(check_event_types(route));
    } else if (!route.transport.empty() || !route.broker.empty() || !route.profile.empty()) {
      return wrong(
          fmt::format("route source `{}` is not in the group, so the route cannot have a transport. Hint: set "
                      "`from_pipeline` to a name from `pipelines`",
                      route.from));
    }
  }
  if (const std::string cycle = RouteWalk(layout).cycle; !cycle.empty())
    return wrong(fmt::format("the routes form the cycle {}. Hint: remove one of them", cycle));
  return layout;
}

std::string GroupLayout::json() const {
  Json all{{"pipelines", Json::array()}, {"routes", Json::array()}};
  for (const Member& each : members) {
    all["pipelines"].push_back({{"name", each.name},
                                {"source", each.source},
                                {"worker_affinity", each.affinity},
                                {"partition_key", each.partition_key},
                                {"replicas", each.replicas},
                                {"pipeline_id", each.program},
                                {"error", each.failure}});
    if (each.is_independent()) all["pipelines"].back()["partition_mode"] = each.partition_mode;
  }
  for (const Route& each : routes)
    all["routes"].push_back({{"from_pipeline", each.from},
                             {"to_pipeline", each.to},
                             {"event_types", each.event_types},
                             {"nats_subject", each.subject},
                             {"transport", each.transport},
                             {"mqtt_topic", each.topic},
                             {"broker_source", each.broker_source}});
  return json_text(all);
}

const GroupLayout::Member* GroupLayout::member_named(std::string_view name) const {
  const auto found = std::ranges::find(members, name, &Member::name);
  return found == members.end() ? nullptr : &*found;
}

const GroupLayout::Member& GroupLayout::receiver_of(std::string_view event_type) const {
  for (const Route& route : routes) {
    std::vector<std::string> patterns = route.event_types;
    // Between two pipelines, `*` means all output of the first, which must still get its input.
    if (!is_external(route)) std::erase(patterns, "*");
    const Member* const receiver = member_named(route.to);
    if (receiver != nullptr && live::matches_event_type(patterns, event_type)) return *receiver;
  }
  return members.front();
}

const GroupLayout::Route& GroupLayout::first_like(const Route& route) const {
  return *std::ranges::find_if(routes,
                               [&route](const Route& each) { return each.from == route.from && each.to == route.to; });
}

std::vector<const GroupLayout::Member*> GroupLayout::receivers_first() const { return RouteWalk(*this).order; }

}  // namespace varpulis::server
