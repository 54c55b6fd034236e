#pragma once
// Which followers of a stream of JetStream keep up with its leader.
#include <set>

#include "cluster/transport/jetstream.h"

namespace varpulis::cluster {

/// JetStream calls a follower current only while it has the very last entry, which under load the slower one often
/// lacks. Here a follower is in sync from when it is current until it falls silent or far behind.
class InSyncReplicas {
 public:
  static constexpr std::int64_t silence_max = 5 * ns_per_s;
  static constexpr std::uint64_t lag_max = 1000;

  /// Takes each look at one stream. Gives why it does not survive the loss of a server; empty: it does.
  [[nodiscard]] std::string trouble(const std::vector<JetStream::Replica>& followers, std::uint64_t replicas);
  /// As of the last call of trouble(), including the stream's leader.
  [[nodiscard]] std::uint64_t count() const { return in_sync_.size() + 1; }

 private:
  std::set<std::string> in_sync_;  // names; a server that has lost its data comes back under a new one
};

}  // namespace varpulis::cluster
