#include "catalog/timed_operator.h"

#include <algorithm>

namespace varpulis::catalog {

EventTime TimedOperator::deadline_lower_bound() {
  const std::optional<Deadline> next = next_deadline();
  return next ? next->time : EventTime::max();
}

void TimedOperator::process(const data::Rows& rows, OperatorContext& context, Emitter& out) {
  begin_batch(rows, context);
  take_rows(0, static_cast<std::uint32_t>(rows.size()), context);
  end_batch(rows, context, out);
}

void TimedOperator::fire(const Firing& firing, OperatorContext& context, Emitter& out) {
  const data::Rows no_rows;
  begin_batch(no_rows, context);
  take_deadline(firing, context);
  end_batch(no_rows, context, out);
}

void TimedOperator::advance(TimeSteps steps, const data::Rows& rows, OperatorContext& context, Emitter& out) {
  constexpr std::uint32_t never = UINT32_MAX;
  const auto count = static_cast<std::uint32_t>(rows.size());
  const EventTime before = context.time;
  begin_batch(rows, context);
  std::uint32_t row = 0;
  // A row that is out of order may create a deadline that has passed. It is due at the next position.
  std::uint32_t overdue = 0;
  while (!steps.empty() || row < count || overdue != never) {
    const std::uint32_t position =
        std::min({overdue, steps.empty() ? never : steps.front().position, row < count ? rows.position(row) : never});
    for (; !steps.empty() && steps.front().position == position; steps = steps.subspan(1)) {
      context.time = std::max(context.time, steps.front().time);
      context.is_inferred = steps.front().inferred;
    }
    while (deadline_lower_bound() <= context.time) {
      const std::optional<Deadline> next = next_deadline();
      if (!next || !next->reached(context.time, context.end_of_input)) break;
      take_deadline(
          {.position = position, .deadline = next->time, .inferred = context.is_inferred, .reached = context.time},
          context);
    }
    const std::uint32_t first = row;
    while (row < count && rows.position(row) == position) ++row;
    if (row > first) take_rows(first, row, context);
    overdue = row > first && position + 1 < context.epoch.positions ? position + 1 : never;
  }
  end_batch(rows, context, out);
  context.time = before;
}

}  // namespace varpulis::catalog
