#pragma once
#include <algorithm>
#include <vector>

#include "base/assert.h"
#include "runtime/tasks/messages.h"

namespace varpulis::runtime {

/// Stands in the merging task for an operator of the tasks, so that statistics and wake-up times need no request.
class RemoteOperator final : public catalog::Operator {
 public:
  explicit RemoteOperator(std::size_t tasks) : of_task(tasks) {}

  void process(const data::Rows& rows, catalog::OperatorContext&, catalog::Emitter&) override {
    VARPULIS_ASSERT(rows.empty());  // rows go to the tasks
  }
  [[nodiscard]] std::optional<catalog::Deadline> next_deadline() override {
    std::optional<catalog::Deadline> first;
    for (const OperatorStatus& status : of_task) {
      if (status.deadline && (!first || status.deadline->time < first->time)) first = status.deadline;
    }
    return first;
  }
  [[nodiscard]] EventTime output_time_lower_bound() override { return lower_bound; }
  [[nodiscard]] catalog::StateUsage usage() const override {
    catalog::StateUsage sum;
    for (const OperatorStatus& status : of_task) sum += status.usage;
    return sum;
  }

  std::vector<OperatorStatus> of_task;
  EventTime lower_bound = EventTime::max();  // of all tasks
};

}  // namespace varpulis::runtime
