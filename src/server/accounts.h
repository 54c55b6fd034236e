#pragma once
// Tenants in moves and backups.
#include <string>
#include <string_view>
#include <vector>

#include "tenancy/directory.h"

namespace varpulis::server {

/// Tenants keep their ids, but for the server's own one and its sub-tenants: each server has drawn an id for that.
struct TenantIds {
  std::string own_there, own_here;

  [[nodiscard]] std::string here(std::string_view tenant) const;
  /// Without the key with which the other server was started: this one has its own.
  [[nodiscard]] tenancy::Account here(tenancy::Account account) const;
};

/// What tenancy::AddAccount leaves out of it because the directory has it otherwise, a sentence each.
[[nodiscard]] std::vector<std::string> clashes_of(const tenancy::Account& account, const tenancy::Directory& directory);

/// The tenant of this id or name. Errors: there is none, or several have the name.
[[nodiscard]] Result<tenancy::Tenant> choose_tenant(const std::vector<tenancy::Tenant>& all, std::string_view wanted);
[[nodiscard]] Result<tenancy::Tenant> choose_tenant(const tenancy::Directory& directory, std::string_view wanted);

}  // namespace varpulis::server
