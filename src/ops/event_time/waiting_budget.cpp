#include "ops/event_time/waiting_budget.h"

#include <fmt/format.h>

#include <algorithm>

#include "data/state_size.h"
#include "ops/event_time/waiting_rows.h"

namespace varpulis::ops {

/// The arriving row serves as a sample for the size of all, because the store's size depends on epoch boundaries.
std::uint64_t WaitingBudget::measure(std::uint64_t waiting, const data::Rows& rows, std::uint32_t i,
                                     catalog::OperatorContext& context) {
  const std::uint32_t position = rows.position(i);
  if (waiting <= rows_guaranteed) {
    account_.record(0, position, context);
    return 0;
  }
  std::uint64_t bytes = 2 * sizeof(WaitingRow);
  rows.batch->for_each_field(rows.row(i), [&](std::size_t column) {
    bytes += data::state_size(rows.batch->columns[column]->value(rows.row(i)));
  });
  account_.record(waiting * bytes, position, context);
  const std::uint64_t limit = account_.limit(position, context);
  const std::uint64_t rows_max =
      std::max<std::uint64_t>(limit / context.evaluation.task_count / bytes, rows_guaranteed);
  if (waiting <= rows_max) return 0;
  context.effects.count(catalog::Counter::released_early, waiting - rows_max);
  context.effects.warn_once(
      rows, i, "full",
      fmt::format("the rows that wait for their order exceed the memory budget of {} MB, so the first ones are "
                  "passed on early. Hint: raise --max-state-memory, or shorten the watermark or the earlier window",
                  limit / 1'000'000));
  return waiting - rows_max;
}

}  // namespace varpulis::ops
