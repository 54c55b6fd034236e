#include "server/tenant_files.h"

#include <filesystem>

#include "catalog/permissions.h"
#include "os/path.h"
#include "tenancy/confined.h"

namespace varpulis::server {
namespace {

Result<void> make_folder(const std::filesystem::path& folder) {
  std::error_code error;
  std::filesystem::create_directories(folder, error);
  if (error)
    return Error(ErrorCode::io, fmt::format("cannot create the file's parent directory: {}. Hint: check the file's "
                                            "path, and the permissions and free space of the server's --state-dir",
                                            error.message()));
  return {};
}

}  // namespace

std::string TenantFiles::folder_of(std::string_view tenant) const {
  return fmt::format("{}/tenants/{}", folder_, tenant);
}

std::string TenantFiles::files_of(std::string_view tenant) const {
  return folder_of(tenant) + std::string(catalog::tenant_files_name);
}

Result<std::string> TenantFiles::place_of(std::string_view tenant, std::string_view path) const {
  if (folder_.empty())
    return Error(ErrorCode::permission_denied,
                 "file storage is not enabled on this server. Hint: start the server with --state-dir");
  const std::string folder = files_of(tenant);
  VARPULIS_CHECK(make_folder(folder));
  VARPULIS_TRY(std::string place, tenancy::confined_path(folder, path));
  // The folders of a glob are patterns.
  if (std::filesystem::path(path).parent_path().string().find_first_of("*?") != std::string::npos) return place;
  VARPULIS_CHECK(make_folder(std::filesystem::path(place).parent_path()));
  return place;
}

bool TenantFiles::has(std::string_view tenant, std::string_view path) const {
  std::error_code error;
  if (folder_.empty() || !std::filesystem::exists(files_of(tenant), error)) return false;
  const Result<std::string> place = tenancy::confined_path(files_of(tenant), path);
  return place && std::filesystem::exists(*place, error);
}

Result<void> TenantFiles::remove(std::string_view tenant) const {
  if (folder_.empty()) return {};
  const std::string folder = folder_of(tenant);
  if (const std::error_code error = os::remove_tree(folder))
    return Error(ErrorCode::io,
                 fmt::format("cannot remove {}: {}. Hint: check its permissions, and delete the directory manually",
                             folder, error.message()));
  return {};
}

}  // namespace varpulis::server
