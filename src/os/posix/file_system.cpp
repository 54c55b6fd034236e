#include "os/file_system.h"

#include <filesystem>

#include "base/time.h"
#include "os/posix/system.h"
#include "os/temporary_folder.h"

namespace varpulis::os {

FileStatus portable_status(const struct stat& native) {
  const timespec modified = modification_time(native);
  return {.is_regular = S_ISREG(native.st_mode),
          .is_directory = S_ISDIR(native.st_mode),
          .id = {static_cast<std::uint64_t>(native.st_dev), native.st_ino},
          .size = static_cast<std::uint64_t>(native.st_size),
          .modified = modified.tv_sec * ns_per_s + modified.tv_nsec,
          .permissions = native.st_mode & 07777U,
          .owner = native.st_uid,
          .group = native.st_gid};
}

Attempt<FileStatus> status(const std::string& path) {
  if (struct stat native{}; ::stat(path.c_str(), &native) == 0) return {portable_status(native)};
  return {.error = last_error()};
}

bool has_trusted_owner(const FileStatus& file) { return file.owner == ::geteuid() || file.owner == 0; }

std::error_code check_permission(const std::string& path, Permission permission) {
  constexpr int modes[] = {R_OK, W_OK, X_OK, R_OK | W_OK | X_OK};
  return error_of(::access(path.c_str(), modes[static_cast<int>(permission)]));
}

std::error_code restrict_to_owner(const std::string& path) {
  const auto [file, error] = status(path);
  const auto mode = static_cast<mode_t>(file.is_directory ? 0700U : file.permissions & 0600U);
  return error ? error : error_of(::chmod(path.c_str(), mode));
}

std::error_code rename_file(const std::string& from, const std::string& to) {
  return error_of(::rename(from.c_str(), to.c_str()));
}

std::error_code remove_file(const std::string& path) { return error_of(::unlink(path.c_str())); }
std::error_code make_directory(const std::string& path) { return error_of(::mkdir(path.c_str(), 0777)); }
std::error_code remove_empty_directory(const std::string& path) { return error_of(::rmdir(path.c_str())); }

Result<TemporaryFolder> TemporaryFolder::make(const std::string& parent) {
  std::string name = parent + "/varpulis-XXXXXX";
  if (::mkdtemp(name.data()) != nullptr) return TemporaryFolder(std::move(name));
  return Error(ErrorCode::io,
               fmt::format("cannot create the temporary directory {}: {}", name, last_error().message()));
}

TemporaryFolder::~TemporaryFolder() {
  std::error_code error;
  if (!path_.empty()) std::filesystem::remove_all(path_, error);
}

bool mentions_full_disk(std::string_view text) {
  const auto names = [text](int number) { return text.find(std::strerror(number)) != std::string_view::npos; };
  return names(ENOSPC) || names(EDQUOT);
}

Attempt<File> open_directory(const std::string& path) {
  return adopt(::open(path.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
}

std::error_code sync_parent_directory(const std::string& path) {
  const std::string parent = path.substr(0, path.rfind('/') + 1);
  return sync_directory(parent.empty() ? "." : parent);
}

}  // namespace varpulis::os
