#include "tenancy/confined.h"

#include <filesystem>

namespace varpulis::tenancy {
namespace {

/// Without symbolic links; empty: it is not there.
std::string resolved(const std::string& path) {
  std::error_code missing;
  return std::filesystem::canonical(path, missing).string();
}

bool is_inside(std::string_view path, std::string_view folder) {
  return path.starts_with(folder) && (path.size() == folder.size() || folder.ends_with('/') || path[folder.size()] == '/');
}

}  // namespace

Result<std::string> confined_path(const std::string& folder, std::string_view path) {
  const Error refused(ErrorCode::permission_denied,
                      "the path is not inside the tenant's file directory. Hint: use a relative path without '..' or "
                      "symbolic links that leave "
                      "the directory");
  if (path.empty() || path.starts_with('/') || path.find('\0') != std::string_view::npos) return refused;
  const std::string root = resolved(folder);
  std::string place = root.empty() ? folder : root;
  // Behind the first part that is not there, nothing can be a link.
  bool is_there = !root.empty();
  for (std::size_t begin = 0; begin < path.size();) {
    const std::size_t end = std::min(path.find('/', begin), path.size());
    const std::string_view part = path.substr(begin, end - begin);
    begin = end + 1;
    if (part == "..") return refused;
    if (part.empty() || part == ".") continue;
    if (!place.ends_with('/')) place += '/';
    place += part;
    std::error_code error;
    const bool is_link = is_there && std::filesystem::is_symlink(place, error);
    is_there = is_there && !error;
    if (!is_link) continue;
    // A link to nowhere would make a file there.
    place = resolved(place);
    if (place.empty() || !is_inside(place, root)) return refused;
  }
  return place;
}

}  // namespace varpulis::tenancy
