#pragma once
// Globs with `*`, `?` and `**`. A matching folder stands for all its files. Wildcards do not match names that begin with
// `.` or `_`, which writers use for checksums and unfinished work.
#include <functional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"

namespace varpulis::codec {

struct GlobOptions {
  bool follows_links = true;                 // false: a symbolic link is listed as a file
  std::vector<Error>* unreadable = nullptr;  // if set, collects unreadable paths, which then do not end the search
  /// Receives each folder with the rest of the glob; either may be empty. True: the search leaves the folder out.
  std::function<Result<bool>(const std::string& folder, const std::string& glob)> takes_folder = {};
};

[[nodiscard]] bool has_wildcard(std::string_view text);
[[nodiscard]] bool is_hive_partition(std::string_view name);
[[nodiscard]] bool is_hidden_from_globs(std::string_view name);
/// Fails if one input may not have so many files.
[[nodiscard]] Result<void> check_file_count(std::size_t count);

/// Errors of both: too many files, an unreadable path, or a table with a transaction log.
[[nodiscard]] Result<std::set<std::string>> files_of_glob(const std::string& glob, const GlobOptions& options = {});
[[nodiscard]] Result<std::set<std::string>> files_of_folder(const std::string& folder, const GlobOptions& options);
/// Whether files_of_glob() would list a file with this path. It does not access the file system.
[[nodiscard]] bool matches_glob(const std::string& glob, const std::string& path);

}  // namespace varpulis::codec
