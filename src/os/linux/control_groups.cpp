#include "os/linux/control_groups.h"

#include <algorithm>
#include <fstream>

#include <fmt/format.h>

#include "base/split.h"

namespace varpulis::os {

std::vector<std::string> control_groups(const std::string& root, std::string_view controller) {
  std::vector<std::string> directories;
  std::ifstream groups(root + "/proc/self/cgroup");
  // number:controllers:group
  for (std::string line; std::getline(groups, line);) {
    const std::size_t first = line.find(':'), second = line.find(':', first + 1);
    if (second == std::string::npos) continue;
    const std::string controllers = line.substr(first + 1, second - first - 1);
    if (!controllers.empty() && std::ranges::count(split_at(controllers, ','), controller) == 0) continue;
    // A container may see its own group as the topmost one, under whatever name /proc gives.
    for (std::string group = line.substr(second + 1);; group.erase(group.rfind('/'))) {
      directories.push_back(fmt::format("{}/sys/fs/cgroup/{}{}", root, controllers.empty() ? "" : controller, group));
      if (group.find('/') == std::string::npos) break;
    }
  }
  return directories;
}

}  // namespace varpulis::os
