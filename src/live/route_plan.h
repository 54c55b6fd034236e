#pragma once
// Routes as sources and sinks of a plan, so that they share the journal, checkpoints and metrics of connectors.

#include <functional>
#include <memory>

#include "catalog/connector.h"
#include "live/route_spec.h"
#include "plan/plan.h"

namespace varpulis::live {

/// Programs can declare neither this connector type nor this event type.
inline constexpr std::string_view route_type = "route", route_input = "(route)";
[[nodiscard]] const catalog::ConnectorDescriptor& route_descriptor();
[[nodiscard]] inline std::string route_connector_name(const std::string& peer_name) { return "route:" + peer_name; }

using CompileBroker = std::function<Result<std::shared_ptr<const plan::Plan>>(const std::string& source)>;
/// A copy of `plan` with the routes. Errors: those of compiling RouteSpec::broker.
[[nodiscard]] Result<std::shared_ptr<const plan::Plan>> with_routes(const plan::Plan& plan,
                                                                    const std::vector<RouteSpec>& routes,
                                                                    const CompileBroker& compile);
/// The id, peer, event types, transport, topic and `is_awaited` in the parameters of such a source or sink.
[[nodiscard]] RouteSpec route_in(const std::vector<data::Map::Entry>& parameters);

[[nodiscard]] bool matches_event_type(const std::vector<std::string>& patterns, std::string_view type);
/// The types that a stream outputs with `.emit`, or as the result of `.process`.
[[nodiscard]] std::vector<std::string> output_types(const plan::Stage& stage);

}  // namespace varpulis::live
