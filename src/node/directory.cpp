#include "node/directory.h"

#include <filesystem>

#include "codec/json_answer.h"
#include "journal/disk.h"
#include "journal/owner_only.h"
#include "os/disk_space.h"
#include "os/file_system.h"
#include "os/text_file.h"

namespace varpulis::node {

Result<std::optional<data::Map>> read_form(const std::string& folder, const std::string& name, std::int64_t form_max) {
  const std::string path = folder + "/" + name;
  const Result<std::string> text = os::read_file(path);
  if (!text && text.error().code() == ErrorCode::not_found) return std::optional<data::Map>();
  if (!text) return text.error();
  Result<data::Map> object = codec::read_answer(*text);
  if (!object || number_member(*object, "form") < 1)
    return Error(ErrorCode::invalid_argument,
                 fmt::format("{} is corrupt. Hint: move its directory aside, since it may hold state that is not "
                             "replicated, and join the node to the cluster again",
                             path));
  if (number_member(*object, "form") > form_max)
    return Error(ErrorCode::invalid_argument,
                 fmt::format("{} was written by a newer version of Varpulis. Hint: upgrade this node", path));
  return std::optional(std::move(*object));
}

Result<void> make_private_folder(const std::string& folder) {
  std::error_code error;
  std::filesystem::create_directories(folder, error);
  if (!error) std::filesystem::permissions(folder, std::filesystem::perms::owner_all, error);
  if (!error) return {};
  return Error(ErrorCode::io, fmt::format("cannot create the directory {}: {}. Hint: choose a writable location",
                                          folder, error.message()));
}

Result<void> make_empty_folder(const std::string& folder) {
  std::error_code error;
  std::filesystem::remove_all(folder, error);
  if (error)
    return Error(ErrorCode::io, fmt::format("cannot recreate the directory {}: {}. Hint: check its permissions", folder,
                                            error.message()));
  return make_private_folder(folder);
}

std::optional<std::uint64_t> free_disk_space(const std::string& directory) {
  const auto [available, error] =
      os::available_bytes(os::exists(directory) ? directory : std::filesystem::path(directory).parent_path().string());
  return error ? std::nullopt : std::optional(available);
}

Result<void> check_disk_space(const std::string& directory) {
  if (free_disk_space(directory).value_or(UINT64_MAX) >= required_disk_bytes) return {};
  return Error(ErrorCode::io,
               fmt::format("the disk of {} has less than {} MB free. Hint: free some space; recovery is automatic",
                           directory, required_disk_bytes >> 20U));
}

Result<void> write_private(const std::string& folder, std::string_view name, std::string_view text) {
  const std::unique_ptr<journal::Disk> disk = journal::system_disk();
  if (!os::exists(folder)) {
    VARPULIS_CHECK(disk->make_folder(folder));
    VARPULIS_CHECK(make_private_folder(folder));
  }
  const std::string path = fmt::format("{}/{}", folder, name);
  VARPULIS_CHECK(journal::ensure_owner_only(path));  // a replaced file passes on its permissions
  VARPULIS_CHECK(os::write_file(path, text, os::Visibility::owner_only));
  return disk->sync_folder(folder);
}

}  // namespace varpulis::node
