#pragma once
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include "plan/plan.h"

namespace varpulis::plan {

/// A key as an operator reads it: one field, the fields of a composite key, or one field of each source of a join.
struct OperatorKey {
  std::vector<std::string> fields;
  std::vector<catalog::SourceField> by_source;
  std::size_t index = 0;                              // in StateScope::keys or join_keys
  std::optional<std::size_t> element = std::nullopt;  // set: only this part of that composite key
};

/// The keys by which the rows of an operator can be sharded, the preferred one first.
[[nodiscard]] std::vector<OperatorKey> usable_keys(const catalog::StateScope& scope);

/// One choice of a shard key for each event type.
class KeyRouting {
 public:
  /// Traces the key of an operator back to the input and adds the fields found there. After an obstacle, the routing
  /// must be discarded.
  [[nodiscard]] std::optional<PartitionObstacle> add(const Plan& plan, const Stage& stage, std::size_t op,
                                                     OperatorKey key);

  [[nodiscard]] const std::vector<ShardKey>& keys() const { return keys_; }
  [[nodiscard]] const std::vector<std::string>& as_missing() const { return as_missing_; }

 private:
  [[nodiscard]] std::optional<PartitionObstacle> trace(const Plan& plan, const Stage& stage, std::size_t op,
                                                       OperatorKey key);
  [[nodiscard]] std::optional<PartitionObstacle> trace_operator(const Stage& stage, std::size_t op, OperatorKey& key);
  [[nodiscard]] std::optional<PartitionObstacle> trace_input(const Plan& plan, const Stage& stage,
                                                             const std::string& type,
                                                             const std::vector<std::string>& fields);

  std::vector<ShardKey> keys_;
  std::vector<std::string> as_missing_;
  std::set<std::tuple<std::uint32_t, std::string, std::vector<std::string>>> traced_;  // rank, input type, fields
};

/// Whether rows of `producer` reach the streams that read `type`.
[[nodiscard]] bool produces(const Stage& producer, std::string_view type);

/// An obstacle whose reason is the operator followed by `predicate`.
[[nodiscard]] PartitionObstacle operator_obstacle(const Stage& stage, std::size_t op, std::string_view predicate,
                                                  std::string_view hint);

}  // namespace varpulis::plan
