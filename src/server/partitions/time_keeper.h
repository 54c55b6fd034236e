#pragma once
// Polls the independent tasks of all pipelines, and carries out the decisions of their TaskClocks.
#include <map>

#include "hosting/worker.h"
#include "tenancy/directory.h"

namespace varpulis::server {

/// Runs on the leader or a single server. It stores nothing: a successor learns the times from the tasks.
class TimeKeeper {
 public:
  /// All arguments outlive it.
  TimeKeeper(hosting::Worker& worker, const tenancy::Directory& directory, Clock& clock);
  ~TimeKeeper();

  /// Call it several times a second, on one thread. It does not block, and asks each task once a second.
  void poll();

 private:
  class Pipeline;

  void update_pipelines();

  hosting::Worker& worker_;
  const tenancy::Directory& directory_;
  Clock& clock_;
  /// By id and number: a restored pipeline must not get the times of the state that it replaced.
  std::map<std::pair<std::string, std::uint32_t>, std::unique_ptr<Pipeline>> pipelines_;
  std::int64_t next_round_at_ = INT64_MIN;
};

}  // namespace varpulis::server
