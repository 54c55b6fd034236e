#include "node/security/rollout.h"

#include <set>

#include "data/members.h"

namespace varpulis::node {
namespace {

bool node_has_applied(const SecurityStore::Nodes& nodes, const std::string& node, const data::Map& process,
                      const Trust& target) {
  const auto found = nodes.find(node);
  if (found == nodes.end() || found->second.revision < target.revision) return false;
  // The node may have been rolled back to a release without mutual TLS since it acknowledged.
  return target.mode != TlsMode::accept || found->second.release == text_member(process, "version");
}

}  // namespace

Result<void> check_engines_in_sync(const data::Map& status) {
  const std::vector<data::Map> coordinators = objects_member(status, "coordinators");
  for (const data::Map& each : coordinators) {
    if (const std::string issue = text_member(each, "trouble"); !issue.empty())
      return Error(ErrorCode::unavailable, fmt::format("coordinator {} is not healthy (waiting; this is normal "
                                                       "during its restart; if this persists, check its log): {}",
                                                       text_member(each, "name"), issue));
  }
  // JetStream does not start before all coordinators have joined.
  if (std::ssize(coordinators) < number_member(status, "coordinators_wanted")) return {};
  const std::string issue = text_member(object_member(status, "jetstream").value_or(data::Map()), "trouble");
  return issue.empty() ? Result<void>()
                       : Error(ErrorCode::unavailable,
                               "JetStream is not healthy (waiting; this is normal during a restart; if this "
                               "persists, run `varpulis cluster status`): " +
                                   issue);
}

Result<void> check_turn(const data::Map& status, const SecurityStore::Nodes& nodes, const Trust& target,
                        std::uint64_t coordinator) {
  for (const data::Map& each : objects_member(status, "coordinators")) {
    const std::string node = text_member(each, "name");
    if (std::cmp_less(number_member(each, "node"), coordinator) && !node_has_applied(nodes, node, each, target))
      return Error(ErrorCode::unavailable, "waiting for coordinator " + node);
  }
  return {};
}

Result<void> check_all_applied(const data::Map& status, const SecurityStore::Nodes& nodes, const Trust& target) {
  std::set<std::string> pending;
  for (const auto& [list, field] : {std::pair("coordinators", "name"), {"workers", "id"}}) {
    for (const data::Map& each : objects_member(status, list)) {
      if (!node_has_applied(nodes, text_member(each, field), each, target)) pending.insert(text_member(each, field));
    }
  }
  if (pending.empty()) return {};
  return Error(ErrorCode::unavailable, fmt::format("waiting for {}. Hint: every node has to run this release under "
                                                   "`varpulis cluster start`; remove a lost worker with "
                                                   "`varpulis cluster remove-worker`",
                                                   fmt::join(pending, ", ")));
}

}  // namespace varpulis::node
