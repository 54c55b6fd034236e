#pragma once
// The files of a backup of a cluster: one for each state, and last the one that makes it whole. Each is a value in frames.
#include <atomic>

#include "cluster/backup/cluster_copy.h"
#include "cluster/backup/state_copy.h"
#include "journal/object_store.h"

namespace varpulis::app {

class ClusterBackupFiles {
 public:
  /// `place` and `s3_url` as for open_object_store().
  [[nodiscard]] static Result<ClusterBackupFiles> open(const std::string& place, const std::string& s3_url,
                                                       const std::atomic<bool>& interrupted);

  /// Errors: it has a whole backup, or cannot be read.
  [[nodiscard]] Result<void> check_free();
  [[nodiscard]] Result<void> write(const std::string& state, const cluster::StateCopy& copy);
  [[nodiscard]] Result<void> finish(const cluster::ClusterCopy& copy);

  [[nodiscard]] Result<cluster::ClusterCopy> read_cluster();
  [[nodiscard]] Result<cluster::StateCopy> read_state(const std::string& state);

 private:
  explicit ClusterBackupFiles(std::unique_ptr<journal::ObjectStore> store) : store_(std::move(store)) {}
  [[nodiscard]] Result<void> write_value(const std::string& name, std::string_view bytes);
  template <typename Value>
  [[nodiscard]] Result<Value> read_value(const std::string& name);

  std::unique_ptr<journal::ObjectStore> store_;
};

}  // namespace varpulis::app
