#pragma once
// A group of pipelines as it was asked for, and what became of each: the text in tenancy::Group::layout.
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"

namespace varpulis::server {

struct GroupLayout {
  static constexpr std::size_t members_max = 100, routes_max = 200;

  struct Member {
    std::string name, source;
    std::string affinity = {}, partition_key = {};
    std::uint64_t replicas = 1;
    std::string program = {};  // its id; empty: it was not deployed
    std::string failure = {};  // why
    std::string partition_mode = {};

    [[nodiscard]] bool is_independent() const { return partition_mode == "independent"; }
  };
  struct Route {
    std::string from, to;
    std::vector<std::string> event_types;  // names, `prefix*` or `*`
    std::string subject = {};
    std::string transport = {};  // as in live::RouteSpec; empty: the route only directs events from outside
    std::string topic = {}, broker = {}, profile = {};  // for MQTT
    std::string broker_source = {};                     // as live::RouteSpec::broker
  };
  std::vector<Member> members;
  std::vector<Route> routes;

  /// Of a request: `{pipelines: [...], routes?: [...]}`. Errors: what makes no sense in it.
  [[nodiscard]] static Result<GroupLayout> asked_for(std::string_view json);
  [[nodiscard]] static GroupLayout stored(std::string_view json);
  [[nodiscard]] std::string json() const;

  /// Null: there is none.
  [[nodiscard]] const Member* member_named(std::string_view name) const;
  /// Which one gets an event from outside: that of the first route with its type, else the first one.
  [[nodiscard]] const Member& receiver_of(std::string_view event_type) const;
  [[nodiscard]] bool is_external(const Route& route) const { return member_named(route.from) == nullptr; }
  /// The first route with the same two ends as one of `routes`.
  [[nodiscard]] const Route& first_like(const Route& route) const;
  /// All members, each after those that it sends to.
  [[nodiscard]] std::vector<const Member*> receivers_first() const;
};

}  // namespace varpulis::server
