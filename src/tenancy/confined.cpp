#include "tenancy/confined.h"

#include "os/file_system.h"
#include "os/path.h"

namespace varpulis::tenancy {
namespace {

bool is_inside(std::string_view path, std::string_view folder) {
  return path.starts_with(folder) && (path.size() == folder.size() || folder.ends_with('/') || path[folder.size()] == '/');
}

}  // namespace

Result<std::string> confined_path(const std::string& folder, std::string_view path) {
  const Error refused(ErrorCode::permission_denied,
                      "the path is not inside the tenant's file directory. Hint: use a relative path without '..' or "
                      "symbolic links that leave "
                      "the directory");
  if (!os::stays_inside(path)) return refused;
  const std::string root = os::resolved_path(folder);
  std::string place = root.empty() ? folder : root;
  // After the first missing component, nothing can be a link. That bounds the work for a very long path.
  bool may_exist = true;
  for (std::size_t begin = 0; begin < path.size();) {
    const std::size_t end = std::min(path.find('/', begin), path.size());
    const std::string_view part = path.substr(begin, end - begin);
    begin = end + 1;
    if (part.empty() || part == ".") continue;
    if (!place.ends_with('/')) place += '/';
    place += part;
    if (!may_exist) continue;
    if (!os::is_link(place)) {
      const std::error_code error = os::status(place).error;
      may_exist = !error || os::is_denied(error);
      continue;
    }
    // A link to nowhere would make a file there.
    place = os::resolved_path(place);
    if (place.empty() || root.empty() || !is_inside(place, root)) return refused;
  }
  return place;
}

}  // namespace varpulis::tenancy
