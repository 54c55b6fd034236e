#include "input/live_files.h"

#include "base/display_width.h"
#include "input/glob.h"
#include "os/file_system.h"

namespace varpulis::codec {
namespace {

using LiveFiles = std::map<std::string, PathInTable>;

/// `prefix` is the folder as the user spelled it.
Result<void> add_logged_files(const PathInTable& folder, std::string prefix, const std::string& glob,
                              LiveFiles& files) {
  if (!prefix.empty() && !prefix.ends_with('/')) prefix += '/';
  const auto& live = folder.table->snapshot.files;
  for (auto file = live.lower_bound(folder.path); file != live.end() && file->first.starts_with(folder.path); ++file) {
    const std::string below = file->first.substr(folder.path.size()), path = prefix + below;
    if (!glob.empty() && !matches_glob(glob, below)) continue;
    const auto [status, error] = os::status(path);
    if (error && !os::is_missing(error)) return os::file_error("read", path, error);
    if (!status.is_regular)
      return Error(ErrorCode::not_found,
                   fmt::format("{}: the log lists {}, but the file is missing. Hint: copy the whole table again",
                               folder.table->name, one_line(path)));
    files[path] = {.table = folder.table, .path = file->first};
    VARPULIS_CHECK(check_file_count(files.size()));
  }
  return {};
}

}  // namespace

Result<LiveFiles> live_files_of(const std::string& input, LoggedTables& tables) {
  LiveFiles files;
  std::string hint = "check the path";
  bool may_be_empty = false;
  GlobOptions options;
  options.takes_folder = [&](const std::string& path, const std::string& glob) -> Result<bool> {
    VARPULIS_TRY(const PathInTable folder, tables.find_folder(path));
    if (!folder.table) return false;
    hint = fmt::format("check the path, and that the {} has rows there", folder.table->name);
    // A glob that matches none of a table's files is more likely a mistake.
    may_be_empty = may_be_empty || glob.empty() || folder.table->snapshot.files.empty();
    VARPULIS_CHECK(add_logged_files(folder, path, glob, files));
    return true;
  };
  VARPULIS_TRY(const auto others, os::exists(input) ? files_of_folder(input, options) : files_of_glob(input, options));
  for (const std::string& path : others) {
    // A glob that ends with a plain name reaches a file without searching its folder.
    VARPULIS_TRY(PathInTable file, tables.find_file(path));
    if (!file.table || file.live_file() != nullptr) files[path] = std::move(file);
  }
  VARPULIS_CHECK(check_file_count(files.size()));
  if (files.empty() && !may_be_empty)
    return Error(ErrorCode::not_found, fmt::format("no files found in {}. Hint: {}", input, hint));
  return files;
}

}  // namespace varpulis::codec
