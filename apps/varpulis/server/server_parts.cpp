#include "apps/varpulis/server/server_parts.h"

#include <filesystem>
#include <random>

#include "apps/varpulis/cli/credentials.h"
#include "apps/varpulis/cli/version.h"
#include "apps/varpulis/server/server_limits.h"
#include "apps/varpulis/server/server_settings.h"
#include "connect/mqtt_settings.h"
#include "net/egress.h"
#include "os/memory.h"
#include "os/processors.h"
#include "os/text_file.h"

namespace varpulis::app {

void fill_by_chance(std::span<std::uint8_t> bytes) {
  std::random_device chance;
  for (std::uint8_t& byte : bytes) byte = static_cast<std::uint8_t>(chance());
}

Result<catalog::PermissionsPtr> permissions_of(const Invocation& invocation, bool may_reach_this_machine) {
  std::vector<std::string> networks = listed(invocation, "allow-network");
  if (may_reach_this_machine) networks.insert(networks.end(), {"127.0.0.0/8", "::1"});
  Result<net::Egress> egress = net::Egress::allowing(networks);
  if (!egress) return Error(ErrorCode::invalid_argument, fmt::format("--allow-network: {}", egress.error().message()));
  return std::make_shared<const catalog::Permissions>(catalog::Permissions{
      .egress = std::make_shared<const net::Egress>(std::move(*egress)), .may_listen = invocation.has("allow-listen")});
}

server::Compiler::Profiles profiles_of(const Session& session, const std::string& own_tenant) {
  return [&session, &own_tenant](const std::string& tenant,
                                 const std::string& name) -> Result<sema::CredentialProfile> {
    if (tenant == own_tenant) return credentials_of(name, session);
    return Error(ErrorCode::permission_denied, "only the tenant `default` may use the server's credential profiles");
  };
}

hosting::Host::Options host_options_of(const Invocation& invocation, std::string folder,
                                       catalog::PermissionsPtr permissions) {
  const hosting::MemoryLimits memory = memory_limits_of(invocation);
  // With memory to spare, also keep blocks of the size of request and response bodies.
  if (constexpr auto plenty = std::uint64_t{4} << 30U; memory.server >= plenty) os::keep_freed_memory(32 << 20);
  return {.folder = std::move(folder),
          .threads = os::available_processors(),
          .checkpoint_interval = invocation.duration_ns("checkpoint-interval"),
          .limits = {.idle_timeout = invocation.duration_ns("idle-timeout"),
                     .max_delay = invocation.has("max-delay") ? invocation.duration_ns("max-delay") : 0},
          .memory = memory,
          .tenant_of = [](const std::string& tenant) { return std::string(tenancy::family_of(tenant)); },
          .permissions = std::move(permissions),
          .release = std::string(version()),
          .recent_input_bytes = static_cast<std::size_t>(invocation.integer("max-recording")) << 20U};
}

cluster::RouteNetwork::Options route_options_of(const catalog::PermissionsPtr& permissions) {
  const auto mqtt_options = [permissions](const catalog::ConnectorSettings& settings) {
    Result<mqtt::ClientOptions> options = connect::mqtt_options(settings, {});
    if (options) options->egress = catalog::egress_of(permissions);
    return options;
  };
  return {.unique_word = [] { return random_digits(8); }, .mqtt_options = mqtt_options};
}

Result<void> prepare_state_folder(const std::string& folder, Role role) {
  constexpr std::array<std::string_view, 3> names{"a single server", "a coordinator", "a worker"};
  const auto own_folder = [&folder](Role of) {
    return std::filesystem::path(folder) / (of == Role::worker        ? worker_folder
                                            : of == Role::coordinator ? coordinator_folder
                                                                      : "");
  };
  // A single server may have been given a folder in which there are others of these names.
  const auto mark_of = [&own_folder](Role of) {
    return own_folder(of) / (of == Role::server ? node::directory_file : node::role_file);
  };
  std::error_code error;
  for (const Role before : {Role::worker, Role::coordinator, Role::server}) {
    if (!std::filesystem::exists(mark_of(before), error)) continue;
    if (before == role) return {};
    // The first coordinators have left no mark but the id of their cluster.
    if (before == Role::server && role == Role::coordinator && std::filesystem::exists(own_folder(role) / "id", error))
      break;
    return Error(ErrorCode::invalid_argument,
                 fmt::format("{} is the --state-dir of {} and cannot be used by {}. Hint: use a separate directory",
                             folder, names[static_cast<std::size_t>(before)], names[static_cast<std::size_t>(role)]));
  }
  std::filesystem::create_directories(own_folder(role), error);
  // It has the keys of JetStream.
  if (!error && role != Role::server)
    std::filesystem::permissions(own_folder(role), std::filesystem::perms::owner_all, error);
  if (error)
    return Error(ErrorCode::io, fmt::format("cannot create the directory {}: {}. Hint: choose a writable --state-dir",
                                            folder, error.message()));
  return role == Role::server
             ? Result<void>()
             : os::write_file(mark_of(role).string(),
                              fmt::format("This is the state of {}.\n", names[static_cast<std::size_t>(role)]));
}

}  // namespace varpulis::app
