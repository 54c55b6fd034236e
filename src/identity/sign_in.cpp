#include "identity/sign_in.h"

namespace varpulis::identity {

Result<std::string> RoleRules::role_of(const std::vector<std::string>& groups) const {
  for (const auto& [group, role] : rules) {
    if (std::find(groups.begin(), groups.end(), group) != groups.end()) return role;
  }
  if (otherwise.empty())
    return Error(ErrorCode::permission_denied,
                 "none of your groups is allowed to log in to this server. Hint: ask an "
                 "administrator to map your group to a role (--oidc-roles or --github-roles)");
  return otherwise;
}

}  // namespace varpulis::identity
