#pragma once
#include <vector>

#include "catalog/timed_operator.h"
#include "data/merge_rows.h"

namespace varpulis::ops {

/// A timed operator that runs other operators. What they hold is known only after they have run, so each step is a
/// batch of its own for them.
class NestingOperator : public catalog::TimedOperator {
 public:
  void process(const data::Rows& rows, catalog::OperatorContext& context, catalog::Emitter& out) override = 0;

  void begin_batch(const data::Rows& rows, catalog::OperatorContext&) final { rows_ = &rows; }
  void take_rows(std::uint32_t begin, std::uint32_t end, catalog::OperatorContext& context) final {
    const data::Rows part = rows_->slice(begin, end - begin);
    // Some operators do work for each row of a batch, selected or not.
    process(part.size() * 4 < part.batch->rows ? data::compact(part) : part, context, results_);
    context.continues_batch = true;
  }
  void take_deadline(const catalog::Firing& firing, catalog::OperatorContext& context) final {
    process_deadline(firing, context, results_);
    context.continues_batch = true;
  }
  void end_batch(const data::Rows&, catalog::OperatorContext& context, catalog::Emitter& out) final {
    context.continues_batch = false;
    for (data::Rows& rows : results_.chunks) out.emit(std::move(rows));
    results_.chunks.clear();
  }

 protected:
  /// Acts on next_deadline(), and emits the results.
  virtual void process_deadline(const catalog::Firing& firing, catalog::OperatorContext& context,
                                catalog::Emitter& out) = 0;

 private:
  struct Results final : catalog::Emitter {
    void emit(data::Rows rows) override { chunks.push_back(std::move(rows)); }
    std::vector<data::Rows> chunks;
  };

  const data::Rows* rows_ = nullptr;
  Results results_;
};

}  // namespace varpulis::ops
