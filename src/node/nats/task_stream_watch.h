#pragma once
// The leader's watch over the task streams: their size, settings, replicas and Raft leaders.
#include "cluster/coordinator/registry.h"
#include "cluster/transport/in_sync_replicas.h"
#include "node/nats/cluster_storage.h"

namespace varpulis::node {

/// For one thread.
class TaskStreamWatch {
 public:
  /// Both outlive it. Begins with the streams that placements name.
  TaskStreamWatch(ClusterStorage& storage, const cluster::Registry& registry);

  void add(const std::set<std::uint32_t>& streams);

  struct Summary {
    std::uint64_t bytes = 0;             // an unavailable stream counts with its last size
    std::uint64_t replicas_missing = 0;  // of the worst stream; all of `first` if one is unavailable
    std::string trouble = {};
  };
  /// `first`: the settings of stream 0. Blocks.
  [[nodiscard]] Summary poll(const cluster::JetStream::Settings& first);

 private:
  struct Watched {
    cluster::JetStream::Measures last;
    std::optional<Error> error;
    cluster::InSyncReplicas replicas;
  };

  void measure_all();
  /// Returns the stream's trouble, if any.
  [[nodiscard]] std::string maintain(std::uint32_t number, Watched& stream, cluster::JetStream::Settings wanted);
  void spread_leaders();

  ClusterStorage& storage_;
  cluster::Scheduler& scheduler_;
  const cluster::Registry& registry_;
  std::map<std::uint32_t, Watched> streams_;
  std::int64_t spreads_at_ = INT64_MIN;
  std::size_t moves_ = 0;  // since the leaders were last balanced
};

}  // namespace varpulis::node
