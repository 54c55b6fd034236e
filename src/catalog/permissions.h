#pragma once
// What a tenant's program may do from this machine.
#include <memory>
#include <string_view>

namespace varpulis::net {
class Egress;
}

namespace varpulis::catalog {

/// Connectors that are opened with permissions also follow no symbolic links: a user who may write into the folder of a
/// program could lead it elsewhere.
struct Permissions {
  std::shared_ptr<const net::Egress> egress;  // the addresses to which it may connect; never null
  bool may_listen = false;                    // connectors may take events at an address of this machine
};
using PermissionsPtr = std::shared_ptr<const Permissions>;  // null: the program may do whatever this process may

/// The files of such a program lie in a folder of this name, which a restore puts into another place.
inline constexpr std::string_view tenant_files_name = "/files";

/// Null: every address.
[[nodiscard]] inline std::shared_ptr<const net::Egress> egress_of(const PermissionsPtr& permissions) { return permissions == nullptr ? nullptr : permissions->egress; }

}  // namespace varpulis::catalog
