#pragma once
// Protects files and directories that hold secrets.
#include "os/file_system.h"

namespace varpulis::journal {

/// Denies other users all access. Also succeeds if `path` is absent or its file system has no permissions.
inline Result<void> ensure_owner_only(const std::string& path) {
  const std::error_code error = os::restrict_to_owner(path);
  if (!error || os::is_missing(error) || error == std::errc::not_supported ||
      error == std::errc::function_not_supported)
    return {};
  // FAT rejects the change even for the current user's own files.
  const os::FileStatus file = os::status(path).value;
  if (error == std::errc::operation_not_permitted && file.owner != 0 && os::has_trusted_owner(file)) return {};
  const Error failure = os::file_error("restrict the permissions of", path, error);
  return Error(failure.code(), failure.message() + ". Hint: use a writable location that the current user owns");
}

}  // namespace varpulis::journal
