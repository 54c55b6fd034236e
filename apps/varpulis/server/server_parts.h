#pragma once
// What a server, a coordinator and a worker set up alike.
#include <span>

#include "apps/varpulis/cli/command_line.h"
#include "apps/varpulis/cli/session.h"
#include "cluster/routes/route_network.h"
#include "hosting/host.h"
#include "node/directory.h"
#include "node/random.h"
#include "server/compiler.h"

namespace varpulis::app {

void fill_by_chance(std::span<std::uint8_t> bytes);
using node::random_digits;

/// Of the programs that are deployed.
[[nodiscard]] Result<catalog::PermissionsPtr> permissions_of(const Invocation& invocation, bool may_reach_this_machine);
/// The profiles of --credentials, which belong to the server's own tenant. Both outlive the result; the latter may be set later.
[[nodiscard]] server::Compiler::Profiles profiles_of(const Session& session, const std::string& own_tenant);
/// Without what is called back.
[[nodiscard]] hosting::Host::Options host_options_of(const Invocation& invocation, std::string folder,
                                                     catalog::PermissionsPtr permissions);
[[nodiscard]] cluster::RouteNetwork::Options route_options_of(const catalog::PermissionsPtr& permissions);

enum class Role : std::uint8_t { server, coordinator, worker };
/// In the folder of each.
inline constexpr std::string_view worker_folder = "worker";
using node::coordinator_folder;
/// Makes the folder. Errors: it cannot be made, or a process of another role has used it.
[[nodiscard]] Result<void> prepare_state_folder(const std::string& folder, Role role);

}  // namespace varpulis::app
