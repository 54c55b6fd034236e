#pragma once
// Paths are UTF-8 with forward slashes on every system. Apply with_slashes() where one enters the program.
#include <string>
#include <string_view>
#include <system_error>

namespace varpulis::os {

enum class PathSyntax { posix, windows };
extern const PathSyntax native_syntax;

/// `C:\a` and `\\?\C:\a` become `C:/a`. In POSIX syntax a backslash is part of a name, and stays.
[[nodiscard]] std::string with_slashes(std::string path, PathSyntax syntax = native_syntax);
/// The length of a leading `/`, `C:`, `C:/` or `//server/share/`.
[[nodiscard]] std::size_t root_length(std::string_view path, PathSyntax syntax = native_syntax);
/// Whether the path must not be appended to a directory.
[[nodiscard]] inline bool has_root(std::string_view path) { return root_length(path) > 0; }
/// Where the last component begins.
[[nodiscard]] inline std::size_t name_offset(std::string_view path) {
  return path.find_last_of(native_syntax == PathSyntax::windows ? "/\\" : "/") + 1;
}
/// Whether the path is relative and, unless it passes a link, names something at or below its starting directory.
/// Windows syntax also excludes backslashes, devices, alternate streams and names that the system would shorten.
[[nodiscard]] bool stays_inside(std::string_view path, PathSyntax syntax = native_syntax);

// On Windows, std::filesystem takes links and junctions for their targets. These functions do not.

[[nodiscard]] bool is_link(const std::string& path);
/// The absolute path without links. Empty: the file does not exist.
[[nodiscard]] std::string resolved_path(const std::string& path);
/// Whether `directory` is a parent of the resolved `path`, however the file system lets one spell their names.
[[nodiscard]] bool is_below(std::string path, const std::string& directory);
/// Removes links, not their targets. A missing path is not an error.
[[nodiscard]] std::error_code remove_tree(const std::string& path);

}  // namespace varpulis::os
