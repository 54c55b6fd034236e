#include "live/column_sample.h"

#include <algorithm>

#include "base/digits.h"
#include "plan/field_checks.h"

namespace varpulis::live {

void add_task_columns(std::vector<ColumnSample>& total, const std::vector<ColumnSample>& task) {
  for (const ColumnSample& own : task) {
    auto sum = std::ranges::find_if(
        total, [&own](const ColumnSample& each) { return each.type == own.type && each.column == own.column; });
    if (sum == total.end()) sum = total.insert(sum, {.type = own.type, .column = own.column});
    sum->is_present = sum->is_present || own.is_present;
    sum->events += own.events;
  }
}

std::string missing_column_message(const ColumnSample& sample) {
  return fmt::format("column `{}` is missing in {} of `{}` so far, so it is NULL there. Hint: {}", sample.column,
                     sample.events == 1 ? "the only event" : fmt::format("all {} events", grouped(sample.events)),
                     sample.type, plan::missing_column_hint(sample.column));
}

}  // namespace varpulis::live
