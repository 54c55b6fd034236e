#include "apps/varpulis/text/partitioning_report.h"

#include <fmt/format.h>

#include "plan/partitioning.h"

namespace varpulis::app {

std::string partitioning_report(const engine::Compilation& compilation) {
  const plan::Partitioning found = plan::partitioning(*compilation.plan);
  if (found.possible()) {
    const std::string keys = plan::input_keys_text(*compilation.plan, found.keys);
    return fmt::format("Can be partitioned\n   Key:        {}\n", keys.empty() ? "any (no keyed state)" : keys);
  }
  std::string out = "Cannot be partitioned\n";
  for (const plan::PartitionObstacle& obstacle : found.obstacles) {
    std::string location;
    if (obstacle.at) {
      const vpl::Position place = compilation.sources.position(obstacle.at->file, obstacle.at->begin);
      location = fmt::format("{}:{}:{}: ", compilation.sources.name(obstacle.at->file), place.line, place.column);
    }
    out += fmt::format("   Cause:      {}{}\n   Hint:       {}\n", location, obstacle.reason, obstacle.hint);
  }
  return out;
}

}  // namespace varpulis::app
