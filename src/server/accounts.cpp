#include "server/accounts.h"

#include "base/hinted_message.h"

namespace varpulis::server {

std::string TenantIds::here(std::string_view tenant) const {
  if (tenant.empty() || tenancy::family_of(tenant) != own_there) return std::string(tenant);
  return own_here + std::string(tenant.substr(own_there.size()));
}

tenancy::Account TenantIds::here(tenancy::Account account) const {
  if (!account.tenant) return account;
  if (account.tenant->id == own_there)
    std::erase_if(account.keys, [](const tenancy::Key& key) { return key.prefix.empty(); });
  account.tenant->id = here(account.tenant->id);
  for (tenancy::Key& key : account.keys) key.tenant = here(key.tenant);
  for (tenancy::User& user : account.users) user.tenant = here(user.tenant);
  for (tenancy::Usage& usage : account.usage) usage.tenant = here(usage.tenant);
  return account;
}

std::vector<std::string> clashes_of(const tenancy::Account& account, const tenancy::Directory& directory) {
  std::vector<std::string> notes;
  for (const tenancy::StoredKey& key : account.keys) {
    if (const auto here = directory.key_with_hash(key.hash); here && (here->id != key.id || here->tenant != key.tenant))
      notes.push_back(fmt::format("skipped API key {}: another key on this server has the same secret",
                                  key.name.empty() ? key.id : key.name));
  }
  for (const tenancy::User& user : account.users) {
    if (const auto here = directory.user_named(user.name); here && here->id != user.id)
      notes.push_back(fmt::format("skipped user {}: a user with that name already exists on this server", user.name));
  }
  return notes;
}

Result<tenancy::Tenant> choose_tenant(const std::vector<tenancy::Tenant>& all, std::string_view wanted) {
  if (const auto found = std::ranges::find(all, wanted, &tenancy::Tenant::id); found != all.end()) return *found;
  const auto named = std::ranges::count(all, wanted, &tenancy::Tenant::name);
  if (named == 1) return *std::ranges::find(all, wanted, &tenancy::Tenant::name);
  if (named == 0) return Error(ErrorCode::not_found, fmt::format("no tenant has the name or id {}", wanted));
  return Error(ErrorCode::invalid_argument,
               fmt::format("{} tenants are named {} (specify the tenant by id)", named, wanted));
}

Result<tenancy::Tenant> choose_tenant(const tenancy::Directory& directory, std::string_view wanted) {
  std::vector<tenancy::Tenant> all;
  for (const std::shared_ptr<const tenancy::Tenant>& each : directory.tenants()) all.push_back(*each);
  Result<tenancy::Tenant> chosen = choose_tenant(all, wanted);
  if (chosen) return chosen;
  return Error(chosen.error().code(),
               add_to_hint(chosen.error().message(), "GET /api/v1/tenants lists the names and ids"));
}

}  // namespace varpulis::server
