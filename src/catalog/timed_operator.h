#pragma once
#include "catalog/operator.h"

namespace varpulis::catalog {

/// The protocol of all operators with OperatorFlags::needs_time.
///
/// A batch is begin_batch(), any sequence of take_rows() and take_deadline(), and end_batch(). The steps only make
/// decisions; keys, arguments and results are computed once per batch. In each call, OperatorContext::time is the
/// operator's time. Between steps, next_deadline() and output_time_lower_bound() reflect the steps so far.
///
/// A result has the position and the `deadline` key of its cause, which is a row or a Firing. The key only orders
/// results, and must not be interpreted as a time.
class TimedOperator : public Operator {
 public:
  /// `rows` may be empty, and stay valid until end_batch().
  virtual void begin_batch(const data::Rows& rows, OperatorContext& context) = 0;
  /// Takes the rows [begin, end) of the batch. Every row is taken once, in order.
  virtual void take_rows(std::uint32_t begin, std::uint32_t end, OperatorContext& context) = 0;
  /// Acts on next_deadline().
  virtual void take_deadline(const Firing& firing, OperatorContext& context) = 0;
  /// Emits the results of all steps.
  virtual void end_batch(const data::Rows& rows, OperatorContext& context, Emitter& out) = 0;
  /// A cheap lower bound for the time of next_deadline(). EventTime::max() if the operator expires its state itself.
  [[nodiscard]] virtual EventTime deadline_lower_bound();

  /// A batch without deadlines.
  void process(const data::Rows& rows, OperatorContext& context, Emitter& out) override;
  /// A batch whose deadlines `steps` decide. An override is a faster way to the same results.
  void advance(TimeSteps steps, const data::Rows& rows, OperatorContext& context, Emitter& out) override;
  [[nodiscard]] TimedOperator* timed() final { return this; }
  /// A batch of one deadline.
  void fire(const Firing& firing, OperatorContext& context, Emitter& out);
};

}  // namespace varpulis::catalog
