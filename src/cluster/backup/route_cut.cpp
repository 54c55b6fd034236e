#include "cluster/backup/route_cut.h"

#include <fmt/format.h>

#include "cluster/routes/member_routes.h"

namespace varpulis::cluster {
namespace {

/// The routes of groups and of readers. Independent tasks send in place of their pipeline.
ReceiversBySender archived_routes(const transfer::ArchiveContents& archive) {
  ReceiversBySender graph;
  for (const tenancy::Group& group : archive.cluster.groups) graph.merge(receivers_in(group));
  for (const transfer::ArchiveContents::Program& each : archive.programs) {
    const std::string& id = each.record.id;
    const tenancy::Partitioning& partitioning = each.record.partitioning;
    if (!partitioning.is_independent || tenancy::is_task(id)) continue;
    const auto downstream = graph.extract(id);
    for (std::uint32_t i = 0; i < partitioning.count; ++i) {
      const std::string task = fmt::format("{}#{}", id, i);
      if (downstream) graph[task] = downstream.mapped();
      for (std::uint32_t reader = partitioning.count; reader < partitioning.stateful_tasks(); ++reader)
        graph[fmt::format("{}#{}", id, reader)].insert(task);
    }
  }
  return graph;
}

}  // namespace

std::vector<std::string> routed_pipelines(const tenancy::Group& group) {
  const ReceiversBySender graph = receivers_in(group);
  std::vector<std::string> order;
  std::set<std::string> visited;
  const std::function<void(const std::string&)> add = [&](const std::string& id) {
    if (!visited.insert(id).second) return;
    if (const auto sender = graph.find(id); sender != graph.end()) {
      for (const std::string& receiver : sender->second) add(receiver);
    }
    order.push_back(id);
  };
  for (const auto& sender : graph) add(sender.first);
  return order;
}

RestoredRoutes restored_routes(
    const transfer::ArchiveContents& archive,
    const std::function<bool(const transfer::ArchiveContents::Program& program)>& is_restored) {
  using Saved = transfer::ArchiveContents::Program;
  std::map<std::string, const Saved*> saved;
  for (const Saved& each : archive.programs) saved[each.record.id] = &each;
  const auto has_state = [&is_restored](const Saved& each) { return each.bytes > 0 && is_restored(each); };
  RestoredRoutes restored;
  for (const auto& [id, receivers] : archived_routes(archive)) {
    if (!saved.contains(id)) continue;
    const Saved& sender = *saved.at(id);
    bool continues = has_state(sender);
    for (const std::string& peer : receivers) {
      if (!saved.contains(peer)) continue;
      const Saved& receiver = *saved.at(peer);
      if (!has_state(sender) && has_state(receiver)) {
        restored.notes.push_back(
            fmt::format("{} is restored without the state of its sender {}, so it lacks the rows routed since the "
                        "backup. Hint: restore the whole tenant from a backup that has both states",
                        receiver.record.name, sender.record.name));
      }
      // Earlier releases may have saved the receiver later than its sender.
      if (!continues || (has_state(receiver) && &receiver < &sender)) continue;
      continues = false;
      restored.notes.push_back(
          fmt::format("{} is not restored to the same point as its receiver {}, so its routes may repeat or miss "
                      "rows. Hint: restore the whole tenant from a backup of this release that has both states",
                      sender.record.name, receiver.record.name));
    }
    if (continues) restored.continued.insert(id);
  }
  return restored;
}

}  // namespace varpulis::cluster
