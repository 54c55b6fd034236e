#pragma once
#include <deque>
#include <functional>
#include <map>

#include "base/mutex.h"
#include "hosting/alerts.h"

namespace varpulis::hosting {

/// The alerts and resolutions that the store has not acknowledged, in the order of their arrival. It drops nothing:
/// pipelines pause while it has no room, and their checkpoints contain what is pending. Thread-safe, with one consumer.
class AlertQueue {
 public:
  static constexpr std::size_t batch_bytes = std::size_t{64} << 10U;  // larger additions are split

  struct Limits {
    std::size_t pipeline_bytes = std::size_t{16} << 20U;
    std::size_t total_bytes = std::size_t{64} << 20U;
    std::size_t reserved_bytes = batch_bytes;  // for each pipeline, even if others have used up the total
  };
  AlertQueue() = default;
  explicit AlertQueue(const Limits& limits) : limits_(limits) {}

  /// Accepts them even if there is no room.
  void add(Alerts alerts);
  [[nodiscard]] bool has_room(std::string_view program) const;
  /// Visits the pipeline's unacknowledged batches, oldest first, while the queue is locked.
  void visit_pending(std::string_view program, const std::function<void(const Alerts&)>& visit) const;
  /// The number of alerts and resolutions that have been queued, and how many of them are acknowledged.
  [[nodiscard]] std::uint64_t added() const;
  [[nodiscard]] std::uint64_t acknowledged() const;

  // For the consumer.
  /// Copies the next batches, until they have `bytes_wanted`. Empty: all have been taken.
  [[nodiscard]] std::vector<Alerts> take(std::size_t bytes_wanted);
  /// All that was taken is durable in the store.
  void acknowledge();
  /// All that was taken is to be taken again. The store may have a part of it.
  void rewind();

 private:
  using Group = std::pair<std::string_view, std::string_view>;  // the rule and key of a queued resolution
  struct Batch {
    Alerts alerts;
    std::size_t bytes = 0;
    bool is_taken = false;
  };
  struct Pipeline {
    std::deque<Batch> batches;
    std::size_t bytes = 0;
    /// The latest resolution of each group, unless an alert of the group follows it.
    std::map<Group, std::pair<const Batch*, AlertResolution*>> resolutions;

    /// False: the group has no queued resolution that can take its place.
    [[nodiscard]] bool absorb(const AlertResolution& resolution);
  };
  using Pipelines = std::map<std::string, Pipeline, std::less<>>;

  void add_batch(Alerts alerts) VARPULIS_REQUIRES(mutex_);

  const Limits limits_ = {};
  mutable Mutex mutex_;
  Pipelines pipelines_ VARPULIS_GUARDED_BY(mutex_);  // with at least one batch
  std::deque<Batch*> order_ VARPULIS_GUARDED_BY(mutex_);
  std::size_t taken_ VARPULIS_GUARDED_BY(mutex_) = 0;  // at the front of `order_`
  std::size_t bytes_ VARPULIS_GUARDED_BY(mutex_) = 0;
  std::uint64_t added_ VARPULIS_GUARDED_BY(mutex_) = 0, acknowledged_ VARPULIS_GUARDED_BY(mutex_) = 0;
};

}  // namespace varpulis::hosting
