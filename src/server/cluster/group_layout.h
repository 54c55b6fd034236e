#pragma once
// A group of pipelines as it was asked for, and what became of each: the text in tenancy::Group::layout.
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"

namespace varpulis::server {

struct GroupLayout {
  static constexpr std::size_t members_max = 100;

  struct Member {
    std::string name, source;
    std::string affinity = {}, partition_key = {};
    std::uint64_t replicas = 1;
    std::string program = {};  // its id; empty: it was not deployed
    std::string failure = {};  // why
  };
  struct Route {
    std::string from, to;
    std::vector<std::string> event_types;  // names, `prefix*` or `*`
    std::string subject = {};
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
  /// Why none of it may run, although it is kept; empty: it may.
  [[nodiscard]] std::string unsupported() const;
};

}  // namespace varpulis::server
