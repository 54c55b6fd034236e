#pragma once
#include "catalog/operator.h"

namespace varpulis::catalog {

/// An operator that separates its decisions from its work on columns. The runtime can then interleave rows and
/// deadlines in any order, while keys, arguments and results are still computed once per batch.
///
/// Between the steps of a batch, next_deadline() and output_time_lower_bound() answer as they would after process()
/// and fire(). Each step takes the list numbers of its results. Without OperatorSpec::needs_time() the steps are not
/// used, and the lower bound must be EventTime::max().
class StepwiseOperator : public Operator {
 public:
  /// `rows` may be empty, and stay valid until end_batch().
  virtual void begin_batch(const data::Rows& rows, OperatorContext& context) = 0;
  /// As process() for the rows [begin, end) of the batch. Every row is taken once, in order.
  virtual void take_rows(std::uint32_t begin, std::uint32_t end, OperatorContext& context) = 0;
  /// As fire().
  virtual void take_deadline(const Firing& firing, OperatorContext& context) = 0;
  /// Emits the results of all steps.
  virtual void end_batch(const data::Rows& rows, OperatorContext& context, Emitter& out) = 0;
  /// A cheap lower bound for the time of next_deadline().
  [[nodiscard]] virtual EventTime deadline_lower_bound() = 0;

  void fire(const Firing& firing, OperatorContext& context, Emitter& out) final {
    const data::Rows no_rows;
    begin_batch(no_rows, context);
    take_deadline(firing, context);
    end_batch(no_rows, context, out);
  }
};

}  // namespace varpulis::catalog
