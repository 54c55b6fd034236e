#pragma once
// How many workers there ought to be. The coordinator only says so; whoever gets the webhook adds or removes them.
#include "base/json_writer.h"
#include "cluster/coordinator/coordinator.h"
#include "cluster/transport/http_pool.h"

namespace varpulis::server {

struct ScalingPolicy {
  std::uint64_t workers_min = 0;  // 0: there is no policy
  std::uint64_t workers_max = 100;
  double up_threshold = 5, down_threshold = 1;  // programs for each worker
  std::string webhook = {};
};

struct Recommendation {
  std::string_view action = "stable";
  std::uint64_t workers = 0, target = 0, programs = 0;
  std::string reason = {};

  [[nodiscard]] double programs_each() const {
    return workers == 0 ? 0 : static_cast<double>(programs) / static_cast<double>(workers);
  }
  [[nodiscard]] JsonObject json(std::int64_t date) const;
};

class Scaling {
 public:
  using Tell = std::function<void(bool is_trouble, const std::string& sentence)>;
  /// `pool` outlives it.
  Scaling(ScalingPolicy policy, cluster::HttpPool& pool, Tell tell)
      : policy_(std::move(policy)), pool_(pool), tell_(std::move(tell)) {}

  /// Any thread.
  [[nodiscard]] Recommendation of(const cluster::View& view) const;
  /// Calls the webhook if that is due, and not within `delay` ns of the first call. On one thread.
  void look_after(const cluster::Coordinator& coordinator, std::int64_t delay);

 private:
  const ScalingPolicy policy_;
  cluster::HttpPool& pool_;
  const Tell tell_;
  std::optional<std::int64_t> due_;
};

}  // namespace varpulis::server
