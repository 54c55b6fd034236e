#pragma once
// Samples the pipelines that scale automatically, and carries out the advice of their LagPolicy.
#include <atomic>

#include "server/known_numbers.h"
#include "server/partitions/lag_policy.h"

namespace varpulis::server {

class Services;

/// Thread-safe. The history is in memory, so the delays restart with the server or a new leader.
class Autoscaler {
 public:
  explicit Autoscaler(Services& services) : services_(services) {}

  /// Starts a round in the background unless one is running. Call about once a second.
  void poll();

  struct Report {
    std::string reason = {};       // for the current count; empty before the first sample
    std::string last_change = {};  // or failed attempt; empty: there was none
    std::int64_t changed_at = 0;   // Clock::date()
  };
  [[nodiscard]] Report report(const std::string& pipeline) const;

 private:
  using Pipeline = std::shared_ptr<const tenancy::Program>;
  struct History {
    LagPolicy policy;
    std::int64_t sampled_at = 0;
    bool is_scaling = false;
    Report report;
  };

  struct Capacity;

  void run_round(std::vector<Pipeline> pipelines);
  void restore_task_placements(const tenancy::Program& pipeline);
  /// None: the count stays.
  [[nodiscard]] std::optional<ScalingAdvice> advise(const tenancy::Program& pipeline, const KnownNumbers::Known& known,
                                                    const Capacity& capacity);
  void apply(const Pipeline& pipeline, const ScalingAdvice& advice);

  Services& services_;
  std::atomic<bool> is_polling_ = false;
  mutable Mutex mutex_;
  std::map<std::string, History> histories_ VARPULIS_GUARDED_BY(mutex_);  // by pipeline id
};

}  // namespace varpulis::server
