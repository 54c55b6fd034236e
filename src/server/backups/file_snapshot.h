#pragma once
// The files of a tenant, in a form in which they can be read while its programs write to them.
#include <string>
#include <string_view>

#include "base/result.h"

namespace varpulis::server {

/// With which the server starts itself for snapshot_files(), before the two folders. It prints the error, if there is one.
inline constexpr std::string_view snapshot_argument = "--snapshot-files";

/// Fills the folder `to` with links to the files in `from`, and with a consistent copy of each database of SQLite.
/// For a process of its own: locks on files keep no threads apart, and closing a file would end those of its programs.
[[nodiscard]] Result<void> snapshot_files(const std::string& from, const std::string& to);

[[nodiscard]] bool is_database_file(const std::string& path);
/// What SQLite keeps beside a database: these behind its name.
inline constexpr std::string_view database_suffixes[] = {"-wal", "-shm", "-journal"};

}  // namespace varpulis::server
