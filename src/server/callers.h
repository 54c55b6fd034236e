#pragma once
// Identifies the caller, by a key or a signed-in user's token, and checks its rights.
#include <optional>
#include <string_view>

#include "base/secret.h"
#include "net/http_server.h"
#include "server/call.h"
#include "server/route.h"

namespace varpulis::server {

/// What a user of that role may do in the tenant.
[[nodiscard]] tenancy::Rights rights_of(tenancy::User::Role role);
/// Tells a caller which right it lacks, and how to get it.
[[nodiscard]] std::string permission_hint(tenancy::Right needed, tenancy::Rights held);

/// Whether an admitted caller runs the server: with its key, as one of its administrators, or on the machine of a
/// server without keys.
[[nodiscard]] bool administers_server(const Services& services, const Call& call);
/// For what only such a caller may do.
void refuse_tenant_key(const Call& call);

/// Whether the credential is a session token, which only the leader can verify.
[[nodiscard]] bool shows_session(const net::HttpRequest& request);

/// Fills in the caller as far as known, even if refused. No result: admitted. `administrator_key` is the server's own;
/// empty: it has none. On the network thread.
[[nodiscard]] std::optional<net::HttpAnswer> check_caller(const Services& services, const Secret& administrator_key,
                                                          const Route& route, const net::HttpRequest& request,
                                                          Call& call);

}  // namespace varpulis::server
