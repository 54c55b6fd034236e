// Keeps new records from nodes that would misread them: none is stored until all nodes are upgraded, and no older
// worker is admitted while one exists. A worker without a release is a script, which runs nothing.
#include "cluster/coordinator/coordinator.h"
#include "cluster/releases.h"

namespace varpulis::cluster {
namespace {

bool uses_task_features(const Registry& registry) {
  bool is_used = false;
  registry.read([&is_used](const tenancy::Contents& contents) {
    const auto is_independent = [&contents](const std::string& id) {
      return contents.programs.find(id)->partitioning.is_independent;
    };
    is_used =
        std::ranges::any_of(contents.partitioned, is_independent) ||
        std::ranges::any_of(contents.placements.of({}), [](const auto& each) { return each->journal_stream != 0; });
  });
  return is_used;
}

Error lacks_task_features(const std::string& node) {
  return {ErrorCode::invalid_argument,
          fmt::format("{} runs an older build, which does not support independent tasks. Hint: finish the upgrade of "
                      "all nodes, or remove this node if it is permanently down",
                      node)};
}

}  // namespace

Result<void> Coordinator::check_upgraded_for_tasks() const {
  std::vector<std::shared_ptr<const tenancy::Machine>> workers;
  registry_.read([&workers](const tenancy::Contents& contents) { workers = contents.machines.all(); });
  std::string absent;
  for (const auto& worker : workers) {
    if (worker->release.empty()) continue;
    const std::optional<std::uint64_t> level = roster_.feature_level(worker->id);
    if (!level) absent = worker->id;
    else if (*level < tasks_feature_level) return lacks_task_features("worker " + worker->id);
  }
  const std::string older = options_.coordinator_below ? options_.coordinator_below(tasks_feature_level) : "";
  if (!older.empty()) return lacks_task_features("coordinator " + older);
  if (absent.empty() || uses_task_features(registry_)) return {};
  return Error(
      ErrorCode::unavailable,
      fmt::format(
          "worker {0} has not registered with this leader, so its support for independent tasks is unknown. Hint: "
          "retry when it is running, or run `varpulis cluster remove-worker {0}` if it is permanently down",
          absent));
}

Result<void> Coordinator::check_feature_level(const Registration& registration) const {
  if (registration.release.empty() || registration.feature_level >= tasks_feature_level ||
      !uses_task_features(registry_))
    return {};
  return Error(ErrorCode::already_exists,
               fmt::format("the cluster uses independent tasks or several journal streams, which the older build of "
                           "worker {} does not support. Hint: upgrade Varpulis on that worker",
                           registration.machine));
}

}  // namespace varpulis::cluster
