#include "live/merge_policy.h"

#include <algorithm>
#include <set>

#include "catalog/correlation.h"
#include "catalog/table.h"
#include "data/text.h"
#include "live/route_plan.h"

namespace varpulis::live {
namespace {

using ConnectorNames = std::set<std::string_view>;

bool is_order_dependent(const catalog::BoundOperator& op) {
  // These cannot always be sharded, but their results do not depend on other events.
  static constexpr std::string_view independent[] = {"enrich", "on_error", "partition_by", "tap"};
  if (op.spec->needs_order() || op.spec->needs_time()) return true;
  return op.spec->state_scope().rows != catalog::StateScope::Rows::none &&
         std::ranges::count(independent, op.name) == 0;
}

bool depends_on_order(const plan::Stage& stage) {
  return stage.settings.event_time || !stage.tables.empty() || std::ranges::any_of(stage.operators, is_order_dependent);
}

/// A correlation keeps a time for each group. In other rules, an early event would pass the deadlines of all keys.
bool tolerates_early_events(const plan::Plan& plan) {
  const auto is_route = [](const auto& each) { return each.type == route_type; };
  if (std::ranges::any_of(plan.sources, is_route) || std::ranges::any_of(plan.sinks, is_route)) return false;
  return plan.timers.empty() && std::ranges::none_of(plan.stages, [](const plan::Stage& stage) {
           return stage.settings.event_time ||
                  std::ranges::any_of(stage.operators, [](const catalog::BoundOperator& each) {
                    return each.name != catalog::correlate_name && is_order_dependent(each);
                  });
         });
}

bool declares_type(const sema::BoundSource& source, std::string_view type) {
  if (source.type != route_type) return source.event == catalog::changed_type(type);
  return matches_event_type(route_in(source.parameters).event_types, type);
}

/// Messages may name their own type, so a type without a `.from` can come from any connector.
bool is_undeclared(const plan::Plan& plan, std::string_view type) {
  return std::ranges::count(plan.timers, type, &plan::Timer::type) == 0 &&
         std::ranges::none_of(plan.sources, [&](const auto& source) { return declares_type(source, type); });
}

ConnectorNames connectors_feeding(const plan::Plan& plan, const plan::Stage& stage) {
  const bool has_undeclared =
      std::ranges::any_of(stage.input_types, [&](const std::string& type) { return is_undeclared(plan, type); });
  ConnectorNames names;
  for (const sema::BoundSource& source : plan.sources) {
    if ((has_undeclared && source.type != route_type) ||
        std::ranges::any_of(stage.raw_types, [&](const std::string& type) { return declares_type(source, type); }))
      names.insert(source.connector);
  }
  // A lookup has to see the changes that precede its row.
  for (const std::uint32_t rank : stage.tables) names.merge(connectors_feeding(plan, plan.stages[rank]));
  return names;
}

/// A reader routes all of its input to tasks.
bool is_reader(const plan::Plan& plan) {
  return plan.stages.empty() && std::ranges::count(plan.sinks, route_type, &sema::BoundSink::type) > 0;
}

/// The connectors of each order-dependent rule. An outgoing route counts as one, because its receiver may be.
std::set<ConnectorNames> ordered_inputs(const plan::Plan& plan) {
  std::set<ConnectorNames> inputs;
  for (const plan::Stage& stage : plan.stages) {
    if (depends_on_order(stage)) inputs.insert(connectors_feeding(plan, stage));
  }
  for (const sema::BoundSink& sink : plan.sinks) {
    if (sink.type != route_type) continue;
    const RouteSpec route = route_in(sink.parameters);
    const auto is_routed = [&](const std::string& type) { return matches_event_type(route.event_types, type); };
    ConnectorNames names;
    for (const plan::Stage& stage : plan.stages) {
      if (std::ranges::any_of(output_types(stage), is_routed)) names.merge(connectors_feeding(plan, stage));
    }
    if (is_reader(plan)) {
      for (const sema::BoundSource& source : plan.sources) names.insert(source.connector);
    }
    inputs.insert(std::move(names));
  }
  return inputs;
}

void unite_groups(std::vector<MergePolicy>& policies, const ConnectorNames& names) {
  std::set<std::uint64_t> groups;
  for (MergePolicy& policy : policies) {
    if (!policy.is_merged || !names.contains(policy.connector)) continue;
    policy.is_needed = true;
    groups.insert(policy.group);
  }
  for (MergePolicy& policy : policies) {
    if (groups.contains(policy.group)) policy.group = *groups.begin();
  }
}

}  // namespace

std::vector<MergePolicy> merge_policies(const plan::Plan& plan) {
  if (plan.sources.empty()) return {};
  const std::set<ConnectorNames> inputs = ordered_inputs(plan);
  std::vector<MergePolicy> policies;
  for (const sema::BoundSource& source : plan.sources) {
    auto policy = std::ranges::find(policies, source.connector, &MergePolicy::connector);
    if (policy == policies.end())
      policy = policies.insert(policy,
                               {.connector = source.connector, .is_merged = !inputs.empty(), .group = policies.size()});
    for (const auto& [name, value] : source.parameters) {
      if (name == "order" && data::display(value) == "arrival") policy->is_merged = false;
      if (name == "max_wait" && value.kind() == data::Kind::duration)
        policy->wait_max = static_cast<std::int64_t>(std::min<std::uint64_t>(value.as_duration(), INT64_MAX));
    }
  }
  for (const ConnectorNames& names : inputs) unite_groups(policies, names);
  for (const plan::Stage& stage : plan.stages) {
    if (!stage.settings.event_time) continue;
    const ConnectorNames names = connectors_feeding(plan, stage);
    for (MergePolicy& policy : policies)
      policy.limits_watermarks |= policy.is_merged && names.contains(policy.connector);
  }
  for (MergePolicy& policy : policies) policy.limits_watermarks |= policy.is_merged && is_reader(plan);
  if (!inputs.empty() && tolerates_early_events(plan)) {
    for (MergePolicy& policy : policies) policy.lookahead = 100;
  }
  return policies;
}

std::vector<std::string> watermarked_types(const plan::Plan& plan) {
  if (is_reader(plan)) return plan.projection.types();
  std::set<std::string> types;
  for (const plan::Stage& stage : plan.stages) {
    if (!stage.settings.event_time) continue;
    types.insert(stage.input_types.begin(), stage.input_types.end());
    // A stream may produce the type that a `.from` declares.
    for (const sema::BoundSource& source : plan.sources) {
      if (std::ranges::binary_search(stage.raw_types, source.event)) types.insert(source.event);
    }
  }
  return {types.begin(), types.end()};
}

bool may_come_from_any_split(const plan::Plan& plan, const sema::BoundSource& source, std::string_view type) {
  return source.type == route_type ? declares_type(source, type) : is_undeclared(plan, type);
}

const plan::Stage* first_sensitive_to_disorder(const plan::Plan& plan, std::uint64_t delay) {
  const auto found = std::ranges::find_if(plan.stages, [delay](const plan::Stage& stage) {
    return stage.settings.event_time ? stage.settings.event_time->out_of_order < delay : depends_on_order(stage);
  });
  return found == plan.stages.end() ? nullptr : &*found;
}

}  // namespace varpulis::live
