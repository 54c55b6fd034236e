#include "cluster/transport/in_sync_replicas.h"

namespace varpulis::cluster {

std::string InSyncReplicas::trouble(const std::vector<JetStream::Replica>& followers, std::uint64_t replicas) {
  const std::set<std::string> before = std::exchange(in_sync_, {});
  std::string lack;
  for (const JetStream::Replica& each : followers) {
    const bool is_heard = each.silence > 0 && each.silence <= silence_max;
    const bool keeps_up = before.contains(each.name) && each.lag > 0 && each.lag <= lag_max;
    if (is_heard && !each.is_pending && (each.is_current || keeps_up)) in_sync_.insert(each.name);
    else if (lack.empty()) lack = fmt::format("replica {} is offline or lagging", each.name);
  }
  // A server that has been taken out is not listed, nor at first is its successor.
  if (lack.empty() && followers.size() + 1 < replicas)
    lack = fmt::format("only {} of {} replicas exist", followers.size() + 1, replicas);
  return lack.empty() ? lack : lack + ", so JetStream cannot tolerate the loss of another replica";
}

}  // namespace varpulis::cluster
