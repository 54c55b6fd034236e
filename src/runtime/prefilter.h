#pragma once
#include <memory>
#include <span>

#include "plan/plan.h"

namespace varpulis::runtime {

/// Removes the rows for which a condition is false, sharing string searches among all conditions on the same batch
/// (docs/adr/0053). The condition itself still decides the remaining rows. Thread-safe.
class Prefilter {
 public:
  /// Null: the plans have too few string conditions. `threads` evaluate conditions on the same epoch at once.
  [[nodiscard]] static std::shared_ptr<Prefilter> make(std::span<const plan::Plan* const> plans,
                                                       std::size_t threads = 1);

  struct Index;
  explicit Prefilter(std::shared_ptr<const Index> index);
  ~Prefilter();

  /// The same automata with a separate cache, for a shard that sees other rows.
  [[nodiscard]] std::shared_ptr<Prefilter> for_other_rows() const { return std::make_shared<Prefilter>(index_); }

  /// The rows that `condition` has to see. For the others it is false, and its evaluation has no effect.
  [[nodiscard]] data::Rows candidates(const catalog::BoundExpression& condition, const data::Rows& rows,
                                      const catalog::EvaluationContext& context);
  /// Equivalent to catalog::evaluate_condition().
  [[nodiscard]] data::Bitmap evaluate(const catalog::BoundExpression& condition, const data::Rows& rows,
                                      catalog::EvaluationContext& context, catalog::Effects& effects);
  /// An equivalent of the operator that uses this prefilter and must not outlive it. Null: it would not benefit.
  [[nodiscard]] std::unique_ptr<catalog::Operator> make_operator(const catalog::OperatorSpec& spec);

 private:
  class Cache;
  std::shared_ptr<const Index> index_;
  std::vector<Cache> caches_;  // by group
};

}  // namespace varpulis::runtime
