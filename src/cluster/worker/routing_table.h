#pragma once
// A worker's copy of the routing snapshot.
#include "base/mutex.h"
#include "cluster/coordinator/view.h"
#include "cluster/routing_snapshot.h"
#include "tenancy/directory.h"

namespace varpulis::cluster {

/// Thread-safe, but only one thread calls apply().
class RoutingTable {
 public:
  struct Members {
    PeerWorkers workers;
    std::int64_t heartbeat_timeout = 0;
    std::optional<Failure> journal_full;
  };

  void apply(const RoutingSnapshot& snapshot);

  /// Read-only.
  [[nodiscard]] tenancy::Directory& directory() const { return *directory_; }
  [[nodiscard]] std::shared_ptr<const Members> members() const;
  /// As Coordinator::locate(), except that a pipeline is assumed to run unless its worker has reported a failure.
  [[nodiscard]] std::optional<Located> locate(std::string_view program, std::int64_t date) const;

 private:
  const std::unique_ptr<tenancy::Directory> directory_ = tenancy::Directory::open_replica();
  mutable Mutex mutex_;
  std::shared_ptr<const Members> members_ VARPULIS_GUARDED_BY(mutex_) = std::make_shared<const Members>();
};

}  // namespace varpulis::cluster
