#include "live/route_plan.h"

#include <algorithm>

#include "plan/time_marks.h"
#include "plan/time_use.h"

namespace varpulis::live {
namespace {

constexpr std::array<std::pair<std::string_view, std::string RouteSpec::*>, 4> route_settings{
    {{"route", &RouteSpec::id},
     {"route_peer", &RouteSpec::peer},
     {"route_transport", &RouteSpec::transport},
     {"route_topic", &RouteSpec::topic}}};
constexpr std::string_view route_pattern_setting = "route_event_type";
constexpr std::string_view route_awaited_setting = "route_awaited";

Result<std::vector<data::Map::Entry>> route_parameters(const RouteSpec& route, const CompileBroker& compile) {
  std::vector<data::Map::Entry> parameters;
  if (!route.broker.empty()) {
    VARPULIS_TRY(const std::shared_ptr<const plan::Plan> broker, compile(route.broker));
    if (!broker->sources.empty()) parameters = broker->sources.front().parameters;
    std::erase_if(parameters, [](const auto& each) { return each.first == "format" || each.first == "client_id"; });
  }
  for (const auto& [name, member] : route_settings) parameters.emplace_back(name, data::Value::text(route.*member));
  for (const std::string& pattern : route.event_types)
    parameters.emplace_back(route_pattern_setting, data::Value::text(pattern));
  if (route.is_awaited) parameters.emplace_back(route_awaited_setting, data::Value::text("true"));
  return parameters;
}

std::vector<std::string> routed_inputs(const plan::Plan& plan, const std::vector<RouteSpec>& routes) {
  std::vector<std::string> types = plan.projection.types();
  std::erase_if(types, [&](const std::string& type) {
    return std::ranges::none_of(routes, [&](const RouteSpec& route) {
      return !route.is_outgoing && matches_event_type(route.event_types, type);
    });
  });
  return types;
}

}  // namespace

const catalog::ConnectorDescriptor& route_descriptor() {
  // RouteConnector opens both ends.
  static constexpr catalog::SourceSupport sources{
      .open = nullptr, .matches = nullptr, .recurrence = [](const catalog::ConnectorSettings& /*settings*/) {
        return catalog::Recurrence::once_until_confirmed;
      }};
  static constexpr catalog::SinkSupport sinks{
      .target = [](const catalog::ConnectorSettings& settings) { return route_in(settings.parameters).id; },
      .open = nullptr,
      .batch_bytes = 256U << 10U};
  static const catalog::ConnectorDescriptor descriptor{.name = route_type, .sources = &sources, .sinks = &sinks};
  return descriptor;
}

Result<std::shared_ptr<const plan::Plan>> with_routes(const plan::Plan& plan, const std::vector<RouteSpec>& routes,
                                                      const CompileBroker& compile) {
  auto routed = std::make_shared<plan::Plan>(plan);
  const std::string type(route_type);
  for (const RouteSpec& route : routes) {
    VARPULIS_TRY(const std::vector<data::Map::Entry> parameters, route_parameters(route, compile));
    const std::string name = route_connector_name(route.peer_name);
    if (route.is_outgoing) routed->sinks.push_back({.connector = name, .type = type, .parameters = parameters});
    else
      routed->sources.push_back(
          {.event = std::string(route_input), .connector = name, .type = type, .parameters = parameters});
  }
  if (!plan::first_use_of_time(plan).empty() || std::ranges::any_of(routes, &RouteSpec::is_outgoing))
    plan::add_time_marks(*routed, routed_inputs(plan, routes));
  return std::shared_ptr<const plan::Plan>(std::move(routed));
}

RouteSpec route_in(const std::vector<data::Map::Entry>& parameters) {
  RouteSpec route;
  for (const auto& [name, value] : parameters) {
    if (name == route_pattern_setting) route.event_types.emplace_back(value.as_text());
    if (name == route_awaited_setting) route.is_awaited = true;
    for (const auto& [known, member] : route_settings) {
      if (name == known) route.*member = value.as_text();
    }
  }
  return route;
}

bool matches_event_type(const std::vector<std::string>& patterns, std::string_view type) {
  return std::ranges::any_of(patterns, [type](std::string_view pattern) {
    return pattern.ends_with('*') ? type.starts_with(pattern.substr(0, pattern.size() - 1)) : pattern == type;
  });
}

std::vector<std::string> output_types(const plan::Stage& stage) {
  constexpr std::string_view renaming = "emit as ";
  std::vector<std::string> types;
  if (stage.outputs_final) types.push_back(stage.name);
  for (const catalog::BoundOperator& each : stage.operators) {
    if (each.name != "emit" && each.name != "fork") continue;
    const std::string text = each.spec->describe();
    std::string type =
        text.starts_with(renaming) ? text.substr(renaming.size(), text.find('(') - renaming.size()) : stage.name;
    if (std::ranges::find(types, type) == types.end()) types.push_back(std::move(type));
  }
  return types;
}

}  // namespace varpulis::live
