#pragma once
// A coordinator that has stood still between its election and its term begins that behind its successor's. The successor
// keeps the lease, and by itself would notice only at its next change that its directory is old, and workers ignore it.
#include <atomic>

#include "cluster/etcd/key_values.h"

namespace varpulis::cluster {

/// For one thread.
class TermWatch {
 public:
  /// `keys` outlive it.
  TermWatch(KeyValues& keys, std::uint64_t term) : keys_(keys), term_(term) {}

  /// Whether a later term has been seen. Does not wait; asks etcd once in a second. `now` as Scheduler::now().
  [[nodiscard]] bool is_over(std::int64_t now);

 private:
  KeyValues& keys_;
  const std::uint64_t term_;
  const std::shared_ptr<std::atomic<bool>> is_over_ = std::make_shared<std::atomic<bool>>(false);
  std::int64_t due_ = INT64_MIN;
};

}  // namespace varpulis::cluster
