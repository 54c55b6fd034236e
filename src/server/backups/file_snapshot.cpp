#include "server/backups/file_snapshot.h"

#include <filesystem>
#include <fstream>

#include "os/path.h"
#include "tenancy/database.h"

namespace varpulis::server {
namespace {

bool belongs_to_database(const std::string& path) {
  return std::ranges::any_of(database_suffixes, [&path](std::string_view suffix) {
    return path.ends_with(suffix) && is_database_file(path.substr(0, path.size() - suffix.size()));
  });
}

}  // namespace

bool is_database_file(const std::string& path) {
  constexpr std::string_view mark = "SQLite format 3";
  std::string begin(mark.size() + 1, ' ');
  std::ifstream(std::filesystem::path(path), std::ios::binary).read(begin.data(), std::ssize(begin));
  return begin.starts_with(mark) && begin.back() == '\0';
}

Result<void> snapshot_files(const std::string& from, const std::string& to) {
  namespace fs = std::filesystem;
  std::error_code error;
  for (fs::recursive_directory_iterator at(from, error); !error && at != fs::end(at); at.increment(error)) {
    const std::string path = at->path().string();
    if (os::is_link(path)) {
      at.disable_recursion_pending();
      continue;
    }
    std::error_code failure;
    if (!fs::is_regular_file(at->symlink_status(failure)) || belongs_to_database(path)) continue;
    const fs::path copy = fs::path(to) / at->path().lexically_relative(from);
    fs::create_directories(copy.parent_path(), failure);
    if (!failure && is_database_file(path)) {
      VARPULIS_CHECK(tenancy::copy_database(path, copy.string()));
    } else if (!failure) {
      fs::create_hard_link(at->path(), copy, failure);
      if (failure) fs::copy_file(at->path(), copy, failure);
    }
    // A program may have removed an old file of its own meanwhile.
    if (failure && failure != std::errc::no_such_file_or_directory)
      return Error(
          ErrorCode::io,
          fmt::format(
              "cannot read {}: {}. Hint: check the permissions and free space of the server's --state-dir, then retry",
              path, failure.message()));
  }
  if (error)
    return Error(ErrorCode::io, fmt::format("cannot read the files in {}: {}. Hint: check the permissions and free "
                                            "space of the server's --state-dir, then retry",
                                            from, error.message()));
  return {};
}

}  // namespace varpulis::server
