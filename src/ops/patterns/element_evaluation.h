#pragma once
#include <memory>
#include <vector>

#include "catalog/operator.h"
#include "data/kept_rows.h"
#include "ops/rows/detached_evaluation.h"

namespace varpulis::ops {

/// Computes the argument of a function over a step, `s.n * 2` in `sum(s.n * 2)`, for one event at a time. Only the fields
/// that it reads are kept and saved, so a changed expression goes on with the same state. Not thread-safe.
class ElementEvaluation {
 public:
  /// `value` is computed, and outlives this.
  explicit ElementEvaluation(const catalog::SequenceValue& value);
  ElementEvaluation(const ElementEvaluation&) = delete;
  ElementEvaluation& operator=(const ElementEvaluation&) = delete;

  /// Before each epoch: strings are parsed as times in the way of its inputs.
  void begin(const catalog::EvaluationContext& context);
  /// Missing where it cannot be computed: the function passes over that event.
  [[nodiscard]] data::Value of(const data::KeptRows& kept, std::uint32_t row);
  /// Counts the rows that fit the step and for which it fails by more than a missing field, and warns of them. Matchers ask
  /// of() as often as they need, so failures are reported here, once for each event. `items`: the bits of steps, by row.
  void report_failures(const data::Rows& rows, const std::uint64_t* items, catalog::OperatorContext& context);

 private:
  const catalog::SequenceValue& value_;
  DetachedEvaluation evaluation_;
  std::vector<catalog::Suspect> suspects_;
  std::vector<data::Value> fields_;  // of the event at hand, by slot
};

}  // namespace varpulis::ops
