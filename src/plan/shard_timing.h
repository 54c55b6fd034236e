#pragma once
#include <optional>
#include <vector>

#include "plan/plan.h"

namespace varpulis::plan {

/// Follows rows through the operators of a stream, and checks that each shard reaches its deadlines exactly when an
/// unsharded run does and that catalog::ShardNotes can restore the order of the results.
class ShardTiming {
 public:
  /// `is_independent`: only the order of each key's results matters.
  explicit ShardTiming(bool is_independent) : is_independent_(is_independent) {}

  /// Starts a stream. `producers`: the state after the last operator of each stream that it reads.
  [[nodiscard]] std::optional<PartitionObstacle> enter(const Stage& stage,
                                                       const std::vector<const ShardTiming*>& producers);
  [[nodiscard]] std::optional<PartitionObstacle> pass(const Stage& stage, std::size_t op,
                                                      const catalog::StateScope& scope);

  /// Rows may stem from a deadline or the end of input, so that several shards have rows at one position.
  [[nodiscard]] bool has_turns() const { return has_turns_; }
  /// Timestamps never decrease, across all keys.
  [[nodiscard]] bool is_in_time_order() const { return is_in_time_order_; }
  /// Some operator so far buffers rows.
  [[nodiscard]] bool is_buffered() const { return is_reordered_ || !window_sizes_.empty(); }
  /// No operator so far can put ordered input out of time order.
  [[nodiscard]] bool preserves_time_order() const { return window_sizes_.empty() && !has_reordered_producer_; }

 private:
  [[nodiscard]] std::optional<PartitionObstacle> check_deadlines(const Stage& stage, std::size_t op,
                                                                 const catalog::StateScope& scope) const;

  bool is_independent_;
  bool has_reordered_producer_ = false;  // beside another input
  bool has_turns_ = false;
  bool is_in_time_order_ = false;
  bool is_reordered_ = false;
  bool has_one_input_ = true;
  std::vector<std::int64_t> window_sizes_;  // StateScope::tumbling_size of the other buffering operators so far
};

}  // namespace varpulis::plan
