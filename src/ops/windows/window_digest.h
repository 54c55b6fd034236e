#pragma once
// A sliding window that passes on all its rows costs its whole length at every slide. If the next operators reduce the
// rows to aggregates or to the top N, a digest follows the window row by row, and tells which few rows are enough.
// The window still stores its rows, so its saved state is the same with and without a digest.
#include "catalog/row_limit.h"
#include "catalog/windowed_aggregate.h"
#include "data/kept_events.h"
#include "ops/windows/aggregate_plan.h"

namespace varpulis::ops {

struct DigestPlan {
  std::vector<catalog::OperatorSpecPtr> row_wise;  // the operators between the window and the reduction
  std::shared_ptr<const AggregatePlan> aggregate;  // null: the reduction is `limit`
  catalog::RowLimit limit;
};
using DigestPlanPtr = std::shared_ptr<const DigestPlan>;

/// `operators` are a sliding window with this key and the rest of its stream. Prepares those that have to cooperate.
/// Null: they need all rows.
[[nodiscard]] DigestPlanPtr plan_digest(std::span<catalog::BoundOperator> operators,
                                        const std::optional<catalog::PartitionKey>& key,
                                        const catalog::Globals& globals);

class WindowDigest {
 public:
  /// The rows that stand for the windows that a script emits, in the order of each window.
  struct Release {
    std::vector<std::uint32_t> ids;
    std::vector<std::size_t> emission;  // of each: the number of its emitting step
  };

  explicit WindowDigest(const DigestPlan& plan);
  WindowDigest(const WindowDigest&) = delete;
  WindowDigest& operator=(const WindowDigest&) = delete;
  virtual ~WindowDigest() = default;

  /// Runs the row-wise operators once for rows that the window has stored under `ids`.
  void admit(const data::Rows& rows, std::span<const std::uint32_t> ids, catalog::OperatorContext& context);
  /// The same for loaded rows, whose counters and warnings precede the checkpoint.
  void admit_loaded(const data::KeptEvents& store, std::span<const std::uint32_t> ids,
                    const catalog::OperatorContext& context);
  /// `joining`: the ids of the rows that the script adds.
  [[nodiscard]] virtual Release run(const catalog::WindowScript& script, std::span<const std::uint32_t> joining) = 0;
  /// Gives the rows of the last run() what the reduction needs of the others.
  virtual void complete(data::Rows& /*released*/, catalog::OperatorContext& /*context*/) {}
  [[nodiscard]] virtual std::uint64_t bytes() const = 0;

 protected:
  /// `rows` have passed the row-wise operators. `ids` are theirs.
  virtual void note(const data::Rows& rows, std::span<const std::uint32_t> ids, catalog::OperatorContext& context) = 0;
  [[nodiscard]] bool has_passed(std::uint32_t id) const { return passed_[id]; }

 private:
  std::vector<std::unique_ptr<catalog::Operator>> row_wise_;
  std::vector<bool> passed_;  // by id
};

[[nodiscard]] std::unique_ptr<WindowDigest> make_digest(const DigestPlan& plan);
[[nodiscard]] std::unique_ptr<WindowDigest> make_aggregate_digest(const DigestPlan& plan);
[[nodiscard]] std::unique_ptr<WindowDigest> make_rank_digest(const DigestPlan& plan);

}  // namespace varpulis::ops
