#include "server/cluster/group_layout.h"

#include <nlohmann/json.hpp>

#include "server/cluster/json_members.h"

namespace varpulis::server {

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
                              .failure = text_member(each, "error")});
  }
  for (const Json& each : list_member(all, "routes")) {
    Route route{.from = text_member(each, "from_pipeline"),
                .to = text_member(each, "to_pipeline"),
                .subject = text_member(each, "nats_subject")};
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
  for (const Route& route : layout.routes) {
    if (layout.member_named(route.to) == nullptr)
      return wrong(fmt::format(
          "route target `{}` is not in the group. Hint: set `to_pipeline` to a name from `pipelines`", route.to));
  }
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
  }
  for (const Route& each : routes)
    all["routes"].push_back({{"from_pipeline", each.from},
                             {"to_pipeline", each.to},
                             {"event_types", each.event_types},
                             {"nats_subject", each.subject}});
  return json_text(all);
}

const GroupLayout::Member* GroupLayout::member_named(std::string_view name) const {
  const auto found = std::ranges::find(members, name, &Member::name);
  return found == members.end() ? nullptr : &*found;
}

const GroupLayout::Member& GroupLayout::receiver_of(std::string_view event_type) const {
  const auto matches = [event_type](std::string_view pattern) {
    return pattern.ends_with('*') ? event_type.starts_with(pattern.substr(0, pattern.size() - 1))
                                  : pattern == event_type;
  };
  for (const Route& route : routes) {
    const Member* const receiver = member_named(route.to);
    if (receiver != nullptr && std::ranges::any_of(route.event_types, matches)) return *receiver;
  }
  return members.front();
}

std::string GroupLayout::unsupported() const {
  for (const Member& each : members) {
    if (each.replicas > 1)
      return fmt::format(
          "`{}` requests {} replicas, but splitting a pipeline across nodes is not supported; the group is stored but "
          "not running. Hint: deploy "
          "it with `replicas` set to 1",
          each.name, each.replicas);
  }
  for (const Route& route : routes) {
    if (member_named(route.from) != nullptr)
      return fmt::format(
          "routes between pipelines (`{}` to `{}`) are not supported; the group is stored but not running. Hint: link "
          "the two pipelines through a "
          "connector",
          route.from, route.to);
  }
  return {};
}

}  // namespace varpulis::server
