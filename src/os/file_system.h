#pragma once
// Operations on paths that std::filesystem lacks, or whose errors it hides.
#include "os/file.h"

namespace varpulis::os {

/// Follows symbolic links.
Attempt<FileStatus> status(const std::string& path);
[[nodiscard]] inline bool exists(const std::string& path) { return !status(path).error; }
/// Whether the file belongs to the current user or to the administrator.
[[nodiscard]] bool has_trusted_owner(const FileStatus& file);

enum class Permission { read, write, execute, all };
[[nodiscard]] std::error_code check_permission(const std::string& path, Permission permission);
/// Fails if the file exists.
inline Attempt<File> create_private_file(const std::string& path) {
  return File::open(path, {Access::write, Create::exclusive, Visibility::owner_only});
}
/// Denies other users all access to a file or directory.
[[nodiscard]] std::error_code restrict_to_owner(const std::string& path);

/// Replaces `to` atomically.
[[nodiscard]] std::error_code rename_file(const std::string& from, const std::string& to);
std::error_code remove_file(const std::string& path);
[[nodiscard]] std::error_code make_directory(const std::string& path);
std::error_code remove_empty_directory(const std::string& path);
/// For File::sync() and File::try_lock().
Attempt<File> open_directory(const std::string& path);
/// Makes the entries of a directory durable. Also succeeds where that is impossible: the file system does not support
/// it, or the user may create files in the directory but not open it.
[[nodiscard]] inline std::error_code sync_directory(const std::string& path) {
  const Attempt<File> directory = open_directory(path);
  if (directory.error) return is_denied(directory.error) ? std::error_code() : directory.error;
  const std::error_code error = directory.value.sync();
  const bool is_unsupported = error == std::errc::invalid_argument || error == std::errc::not_supported ||
                              error == std::errc::operation_not_supported ||
                              error == std::errc::function_not_supported || error == std::errc::bad_file_descriptor;
  return is_unsupported ? std::error_code() : error;
}
/// Makes the creation, renaming or removal of `path` durable, with sync_directory().
[[nodiscard]] std::error_code sync_parent_directory(const std::string& path);

/// Whether the text contains the system's message for a full disk or an exhausted quota.
[[nodiscard]] bool mentions_full_disk(std::string_view text);

}  // namespace varpulis::os
