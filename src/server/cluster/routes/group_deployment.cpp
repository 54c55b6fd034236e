// Deploys a group as a whole or not at all, and removes it.
#include <nlohmann/json.hpp>

#include "base/hinted_message.h"
#include "server/awaited.h"
#include "server/cluster/declarations.h"
#include "server/cluster/group_transports.h"
#include "server/cluster/handlers.h"
#include "server/cluster/route_reports.h"
#include "tenancy/make_command.h"

namespace varpulis::server {
namespace {

constexpr std::int64_t route_connect_timeout = 15 * ns_per_s;

/// Senders first, so that none is left without its receiver.
Result<void> remove_members(Services& services, const GroupLayout& layout) {
  std::vector<const GroupLayout::Member*> order = layout.receivers_first();
  std::ranges::reverse(order);
  for (const GroupLayout::Member* each : order) {
    if (const auto program = services.directory.program(each->program))
      VARPULIS_CHECK(services.programs.remove(program));
  }
  return {};
}

class GroupDeployment {
 public:
  GroupDeployment(Services& services, tenancy::Group& group, GroupLayout& layout)
      : services_(services), group_(group), layout_(layout) {}

  /// Finds what can be found without starting a pipeline.
  [[nodiscard]] Result<void> check() {
    for (const GroupLayout::Member& each : layout_.members) {
      if (const Result<void> valid = check_member(each); !valid) return refused(each, valid.error());
    }
    const auto is_internal = [this](const GroupLayout::Route& route) { return !layout_.is_external(route); };
    if (std::ranges::any_of(layout_.routes, is_internal)) {
      VARPULIS_CHECK(check_upgraded(services_.cluster, "routes between pipelines"));
    }
    return choose_transports(services_, group_, layout_);
  }

  /// The group is stored first, with the ids of its pipelines, because they find their routes in it.
  [[nodiscard]] Result<void> run() {
    for (GroupLayout::Member& each : layout_.members) each.program = tenancy::new_id(services_.chance);
    group_.layout = layout_.json();
    VARPULIS_CHECK(services_.directory.apply_and_wait(tenancy::Put<tenancy::Group>{.record = group_}));
    Result<void> started = start();
    if (started) return started;
    Result<void> undone = remove_members(services_, layout_);
    if (undone && is_stored())
      undone = services_.directory.apply_and_wait(tenancy::Remove<tenancy::Group>{.id = group_.id});
    if (undone) return started;
    return Error(
        ErrorCode::unavailable,
        fmt::format("{}; removing the partly deployed group failed too: {}. Hint: when `varpulis status` reports no "
                    "problems, send DELETE /api/v1/cluster/pipeline-groups/{} and deploy the group again",
                    without_hint(started.error().message()), without_hint(undone.error().message()), group_.id));
  }

 private:
  [[nodiscard]] bool is_stored() const { return find_group(services_, group_.id) != nullptr; }

  [[nodiscard]] std::string source_of(const GroupLayout::Member& each) const {
    return with_declarations(each.source, each.name, records_of<tenancy::Connector>(services_, group_.tenant),
                             services_.move_parts.compiler.catalog())
        .text;
  }

  [[nodiscard]] static tenancy::Partitioning partitioning_of(const GroupLayout::Member& each) {
    if (each.replicas == 1 && !each.is_independent()) return {};
    return {.count = static_cast<std::uint32_t>(std::min<std::uint64_t>(each.replicas, UINT32_MAX)),
            .key = each.partition_key,
            .is_independent = each.is_independent()};
  }

  [[nodiscard]] static Error refused(const GroupLayout::Member& each, const Error& cause) {
    const bool keeps_code = cause.code() == ErrorCode::limit_exceeded || cause.code() == ErrorCode::permission_denied ||
                            cause.code() == ErrorCode::unavailable;
    return {keeps_code ? cause.code() : ErrorCode::invalid_argument,
            fmt::format("pipeline `{}`: {}", each.name, cause.message())};
  }

  [[nodiscard]] Result<void> check_member(const GroupLayout::Member& each) const {
    VARPULIS_TRY(
        const tenancy::Partitioning chosen,
        services_.programs.check_partitioning(group_.tenant, each.name, source_of(each), partitioning_of(each)));
    VARPULIS_CHECK(check_upgraded_for(services_.cluster, chosen));
    if (chosen.is_independent) return check_routes_into_tasks(each, chosen);
    const auto is_end = [&each](const GroupLayout::Route& route) {
      return route.from == each.name || route.to == each.name;
    };
    if (!chosen.has_stateful_tasks || std::ranges::none_of(layout_.routes, is_end)) return {};
    return Error(ErrorCode::invalid_argument,
                 "a pipeline whose tasks read their own input partitions cannot have routes. Hint: remove "
                 "`partitioned_by`, or set `partition_mode: independent` to route its output");
  }

  [[nodiscard]] Result<void> check_routes_into_tasks(const GroupLayout::Member& each,
                                                     const tenancy::Partitioning& chosen) const {
    for (const GroupLayout::Route& route : layout_.routes) {
      if (route.to != each.name) continue;
      if (!layout_.is_external(route))
        return Error(
            ErrorCode::invalid_argument,
            fmt::format("independent tasks cannot receive the route from `{}`. Hint: move that pipeline's "
                        "streams into this program, or connect the two through a broker with `.to` and `.from`",
                        route.from));
      if (!chosen.is_hashed)
        return Error(ErrorCode::invalid_argument,
                     fmt::format("its tasks read their own input partitions, so they cannot receive events from `{}`. "
                                 "Hint: remove that route, or `partitioned_by`",
                                 route.from));
    }
    return {};
  }

  [[nodiscard]] Result<void> start() {
    for (const GroupLayout::Member* each : layout_.receivers_first()) {
      const auto deployed = awaited<Programs::Deployed>([&](const auto& done) {
        services_.programs.deploy(group_.tenant, each->name, source_of(*each), done, each->affinity,
                                  partitioning_of(*each), false, each->program);
      });
      if (deployed.error) return refused(*each, *deployed.error);
      if (deployed.mistakes) return refused(*each, Error(ErrorCode::invalid_data, deployed.mistakes->message));
    }
    if (is_stored()) return await_routes();
    return Error(ErrorCode::already_exists, "the group was deleted during its deployment. Hint: deploy it again");
  }

  [[nodiscard]] Result<void> await_routes() {
    const std::vector<GroupPtr> own{std::make_shared<const tenancy::Group>(group_)};
    Clock& clock = services_.clock;
    for (const std::int64_t end = clock.now() + route_connect_timeout;;) {
      const std::vector<RouteReport> reports = route_reports(services_, own);
      const auto broken = std::ranges::find_if(reports, [](const RouteReport& each) { return each.status != "up"; });
      if (broken == reports.end()) return {};
      if (clock.now() < end && clock.wait_until(clock.now() + 50 * ns_per_ms)) continue;
      return Error(ErrorCode::invalid_argument,
                   fmt::format("the route from `{}` to `{}` did not connect within {} s: {}", broken->route.from,
                               broken->route.to, route_connect_timeout / ns_per_s,
                               with_default_hint(broken->error.empty() ? "the sender has not reported" : broken->error,
                                                 "check that the route's broker is reachable and the workers are up "
                                                 "(`varpulis cluster status`), then deploy the group again")));
    }
  }

  Services& services_;
  tenancy::Group& group_;
  GroupLayout& layout_;
};

}  // namespace

void deploy_group(Services& services, const CallPtr& call) {
  Result<GroupLayout> layout = GroupLayout::asked_for(call->body);
  if (!layout) return call->refuse(layout.error());
  if (services.cluster != nullptr) {
    if (const std::optional<Error> lack = cluster::lack_of_machines(services.cluster->coordinator().machines(), false))
      return call->refuse(503, "no_workers_available", lack->message(), "Retry-After: 1\r\n");
  }
  tenancy::Group group{.id = tenancy::new_id(services.chance),
                       .tenant = call->caller.tenant,
                       .name = text_member(json_in(call->body), "name"),
                       .created_at = services.clock.date()};
  GroupDeployment deployment(services, group, *layout);
  Result<void> deployed = deployment.check();
  if (deployed) deployed = deployment.run();
  if (deployed) call->answer(201, group_json(services, *call, group));
  else call->refuse(deployed.error());
}

void remove_group(Services& services, const CallPtr& call, const GroupPtr& group) {
  if (const Result<void> removed = remove_members(services, GroupLayout::stored(group->layout)); !removed)
    return call->refuse(removed.error());
  services.change(call, tenancy::Remove<tenancy::Group>{.id = group->id},
                  [call] { call->answer(200, R"({"torn_down": true})"); });
}

}  // namespace varpulis::server
