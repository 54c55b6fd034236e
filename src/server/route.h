#pragma once
// One table of everything that the server answers: from it come dispatch, checks and the reference.
#include <span>

#include "server/call.h"

namespace varpulis::server {

class Services;
/// Answers the call once, now or later.
using Handler = void(Services& services, const CallPtr& call);

struct Route {
  enum class Access : std::uint8_t {
    open,           // any client
    person,         // a signed-in user
    tenant,         // a key with `right`
    administrator,  // the server's own key
    either,         // one of the two
    own_key,        // as `administrator`, in either header; or, where the server has no key, a client on its machine
    ticket,         // another server, with the ticket of a move between the two
    operators,      // as `either`, but the key is one of the server's own tenant
    worker,         // as `own_key`, and without the limits of clients
  };
  /// `quick` handlers must not wait for anything: they are called on the network thread, unless there is a large body to be read.
  /// `pipelined` ones are quick, and also called while earlier requests of the connection wait for their answers.
  enum class Pace : std::uint8_t { quick, pipelined, slow };
  static constexpr std::size_t quick_body = std::size_t{64} << 10U;
  static constexpr std::size_t small_body = std::size_t{1} << 20U, large_body = std::size_t{16} << 20U, state_body = std::size_t{256} << 20U;

  std::string_view method;
  std::string_view path;  // `/api/v1/pipelines/{id}`
  std::string_view former_path = {};  // a released spelling that still works but is not documented
  Access access = Access::tenant;
  tenancy::Right right = tenancy::Right::read;
  Pace pace = Pace::slow;
  std::size_t body_bytes_max = small_body;
  std::string_view summary;
  std::string_view query = {};  // as a Shape; `{limit?: int}`
  std::string_view takes = {};  // the body, likewise; empty: there is none. Slow handlers are called with bodies that look like that
  bool is_body_optional = false;
  bool takes_bytes = false;     // a body that is no JSON
  int status = 200;             // when all went well
  std::string_view gives = {};  // then, likewise; empty: another kind of text
  std::string_view gives_type = "application/json";
  Handler* handle;
  std::string_view action = {};  // what the audit log calls it; empty: it changes nothing that lasts
  bool makes_room = false;       // so it is taken although disk or memory are short
  bool is_data_path = false;     // a cluster worker serves it without the leader
};

/// A last part that is called `{rest}` stands for all that follows, also for nothing.
inline constexpr std::string_view console_path = "/console/{rest}";

/// In the order of the reference.
[[nodiscard]] const std::vector<const Route*>& all_routes(bool is_coordinator);

struct FoundRoute {
  const Route* route = nullptr;            // null: there is none
  std::vector<std::string> parameters;
  std::string allowed;                     // methods that the path has, where it has not this one
  std::string_view pattern = {};  // the spelling that matched, which labels the request in metrics and logs
};
/// `path` as it was sent.
[[nodiscard]] FoundRoute find_route(std::string_view method, std::string_view path, bool is_coordinator = false);

}  // namespace varpulis::server
