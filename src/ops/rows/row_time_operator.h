#pragma once
#include <algorithm>

#include "catalog/timed_operator.h"
#include "ops/rows/time_merge.h"

namespace varpulis::ops {

/// A timed operator that holds no rows. Only the time at each row matters to it, so it processes a batch in one call.
class RowTimeOperator : public catalog::TimedOperator {
 public:
  void begin_batch(const data::Rows& rows, catalog::OperatorContext&) final { now_.resize(rows.size()); }
  void take_rows(std::uint32_t begin, std::uint32_t end, catalog::OperatorContext& context) final {
    std::fill(now_.data() + begin, now_.data() + end, context.time.ns);
  }
  void take_deadline(const catalog::Firing&, catalog::OperatorContext&) final {}
  void end_batch(const data::Rows& rows, catalog::OperatorContext& context, catalog::Emitter& out) final {
    process_at(rows, {now_.data(), rows.size()}, context.time, context, out);
  }
  [[nodiscard]] EventTime deadline_lower_bound() final { return EventTime::max(); }

  void advance(catalog::TimeSteps steps, const data::Rows& rows, catalog::OperatorContext& context,
               catalog::Emitter& out) override {
    now_.resize(rows.size());
    EventTime time = EventTime::min();
    for_each_position(
        steps, rows.size(), [&](std::uint32_t i) { return rows.position(i); },
        [&](const catalog::TimeStep& step) { time = step.time; }, [&](std::uint32_t i) { now_[i] = time.ns; });
    process_at(rows, {now_.data(), rows.size()}, time, context, out);
  }

 protected:
  /// `now`: the time at each row, ascending. `last`: the time after them. Both may be earlier than that of the last batch.
  virtual void process_at(const data::Rows& rows, std::span<std::int64_t> now, EventTime last,
                          catalog::OperatorContext& context, catalog::Emitter& out) = 0;

  static void raise_to(std::int64_t time, std::span<std::int64_t> now) {
    for (std::size_t i = 0; i < now.size() && now[i] < time; ++i) now[i] = time;
  }

 private:
  data::Buffer<std::int64_t> now_;
};

}  // namespace varpulis::ops
