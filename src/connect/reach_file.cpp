#include <filesystem>

#include "connect/file_sink.h"
#include "connect/matched_files.h"
#include "connect/reach.h"
#include "input/glob.h"
#include "os/file_system.h"

namespace varpulis::connect {

Result<std::string> reach_to_read(const std::string& path) {
  std::error_code error;
  if (!std::filesystem::exists(path, error))
    return Error(ErrorCode::not_found, fmt::format("file {} does not exist. Hint: check the path", path));
  if (const auto denied = os::check_permission(path, os::Permission::read))
    return Error(ErrorCode::permission_denied,
                 fmt::format("cannot read {}: {}. Hint: grant this user read access", path, denied.message()));
  return fmt::format("can read {}", path);
}

Result<std::string> reach_file(const catalog::ConnectorSettings& settings, catalog::ConnectorUse use) {
  const std::string path = path_of_sink(settings);
  if (use == catalog::ConnectorUse::source && MatchedFiles::is_glob(path, {})) {
    VARPULIS_TRY(const auto files, codec::files_of_glob(path));
    if (files.empty())
      return Error(ErrorCode::not_found, fmt::format("no file matches {}. Hint: check the path", path));
    for (const std::string& file : files) VARPULIS_CHECK(reach_to_read(file));
    return fmt::format("can read {}", path);
  }
  if (use != catalog::ConnectorUse::sink) return reach_to_read(path);
  std::error_code error;
  const bool is_there = std::filesystem::exists(path, error);
  const std::string folder = std::filesystem::path(path).parent_path().string();
  const std::string asked = is_there ? path : folder.empty() ? std::string(".") : folder;
  if (const auto denied = os::check_permission(asked, os::Permission::write))
    return Error(ErrorCode::permission_denied,
                 fmt::format("cannot write {}: {}: {}. Hint: create the directory, or grant this user write access",
                             path, asked, denied.message()));
  return fmt::format("can write {}", path);
}

}  // namespace varpulis::connect
