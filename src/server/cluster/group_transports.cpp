#include "server/cluster/group_transports.h"

#include "mqtt/topic_filter.h"
#include "server/cluster/declarations.h"
#include "server/cluster/handlers.h"
#include "vpl/literals.h"

namespace varpulis::server {
namespace {

constexpr std::size_t route_topic_bytes_max = 1000;

Error bad_route(std::string message) { return {ErrorCode::invalid_argument, std::move(message)}; }

bool is_topic_letter(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '_' || c == '-';
}

std::string default_topic(const tenancy::Group& group, const GroupLayout::Route& route, std::string_view separator) {
  std::vector<std::string> levels{"varpulis", "cluster", "pipeline", group.id, route.from, route.to};
  for (std::string& level : levels) std::ranges::replace_if(level, std::not_fn(is_topic_letter), '_');
  return fmt::format("{}", fmt::join(levels, separator));
}

/// Workers publish with the cluster's credentials, so a subject must not reach its storage or other users of its NATS.
Result<void> check_route_subject(const std::string& subject, bool is_own_tenant) {
  if (!std::ranges::all_of(subject, [](char c) { return is_topic_letter(c) || c == '.'; }) ||
      fmt::format(".{}.", subject).find("..") != std::string::npos)
    return bad_route(fmt::format(
        "invalid `nats_subject` `{}`. Hint: use letters, digits, `-` and `_`, with single dots between the parts",
        subject));
  const std::string first = subject.substr(0, subject.find('.'));
  if (is_own_tenant ? first.starts_with('_') || first == "journal" || first == "checkpoint" : first != "varpulis")
    return bad_route(
        fmt::format("`nats_subject` `{}` is reserved. Hint: use a subject that starts with `varpulis.`", subject));
  return {};
}

Result<std::string> broker_declaration(const Services& services, const std::string& tenant,
                                       const GroupLayout::Route& route) {
  if (route.broker.find('@') != std::string::npos)
    return bad_route(
        "`mqtt_broker` contains credentials, which the metadata store does not accept. Hint: put them in the "
        "--credentials file, and set `mqtt_profile`");
  if (route.broker.find(':') != std::string::npos)
    return fmt::format("connector Broker = mqtt(url: {}{})", vpl::quoted(route.broker),
                       route.profile.empty() ? "" : ", profile: " + vpl::quoted(route.profile));
  if (!route.profile.empty())
    return bad_route("`mqtt_profile` is set without a broker URL. Hint: set `mqtt_broker` to mqtt://HOST:PORT");
  auto known = records_of<tenancy::Connector>(services, tenant);
  std::erase_if(known, [&](const auto& each) {
    return each->type != "mqtt" || (!route.broker.empty() && each->name != route.broker);
  });
  if (known.size() != 1) {
    return bad_route(
        fmt::format("cannot choose a broker: the tenant has {} MQTT connectors{}. Hint: set `mqtt_broker` to "
                    "mqtt://HOST:PORT or to the name of a cluster connector",
                    known.size(), route.broker.empty() ? "" : fmt::format(" named `{}`", route.broker)));
  }
  tenancy::Connector connector = *known.front();
  connector.name = "Broker";
  return declaration_of(connector, route.from, services.move_parts.compiler.catalog());
}

Result<void> choose_broker(const Services& services, const tenancy::Group& group, GroupLayout::Route& route) {
  if (route.topic.empty()) route.topic = default_topic(group, route, "/");
  if (const Result<void> valid = mqtt::check_topic(route.topic); !valid)
    return bad_route(fmt::format("invalid `mqtt_topic` `{}`: {}", route.topic, valid.error().message()));
  VARPULIS_TRY(const std::string declaration, broker_declaration(services, group.tenant, route));
  route.broker_source =
      fmt::format("{}\nstream Frames = Frame.from(Broker, topic: {})\n", declaration, vpl::quoted(route.topic));
  const Result<void> usable = services.programs.check_connectors(group.tenant, "mqtt_broker", route.broker_source);
  return usable ? usable : bad_route(usable.error().message());
}

Result<void> choose_transport(const Services& services, const tenancy::Group& group, GroupLayout::Route& route) {
  const bool names_mqtt = !route.topic.empty() || !route.broker.empty() || !route.profile.empty(),
             names_nats = !route.subject.empty();
  if (route.transport.empty())
    route.transport = names_mqtt ? "mqtt" : names_nats || has_nats(services) ? "nats" : "direct";
  if ((names_mqtt && route.transport != "mqtt") || (names_nats && route.transport != "nats"))
    return bad_route(fmt::format("the transport is `{}`, but settings of another one are given. Hint: remove them",
                                 route.transport));
  if (route.topic.size() + route.subject.size() > route_topic_bytes_max)
    return bad_route(fmt::format("the topic is longer than {} bytes. Hint: shorten it", route_topic_bytes_max));
  if (route.transport == "mqtt") return choose_broker(services, group, route);
  if (route.transport == "direct") {
    if (services.cluster == nullptr || services.cluster->snapshots().ttl() > 0) return {};
    return bad_route(
        "workers cannot find each other, because --snapshot-ttl is 0. Hint: raise it, or use another transport");
  }
  if (!has_nats(services))
    return bad_route(
        "the transport `nats` needs a cluster with JetStream. Hint: remove `transport` and `nats_subject`");
  if (route.subject.empty()) route.subject = default_topic(group, route, ".");
  return check_route_subject(route.subject, group.tenant == services.own_tenant);
}

}  // namespace

bool has_nats(const Services& services) {
  return services.cluster != nullptr && services.cluster->parts().journals != nullptr;
}

Result<void> choose_transports(const Services& services, const tenancy::Group& group, GroupLayout& layout) {
  const auto way = [](const GroupLayout::Route& of) {
    return std::tie(of.transport, of.subject, of.topic, of.broker_source);
  };
  for (GroupLayout::Route& route : layout.routes) {
    if (layout.is_external(route)) continue;
    Result<void> chosen = choose_transport(services, group, route);
    if (chosen && way(route) != way(layout.first_like(route)))
      chosen = bad_route(
          "an earlier route between these pipelines has another transport or topic, so their rows would lose their "
          "order. Hint: use the same settings");
    if (!chosen)
      return bad_route(fmt::format("route from `{}` to `{}`: {}", route.from, route.to, chosen.error().message()));
  }
  return {};
}

}  // namespace varpulis::server
