#include "cluster/coordinator/balance_schedule.h"

#include "cluster/coordinator/task_spread.h"

namespace varpulis::cluster {

std::vector<std::string> BalanceSchedule::take_due(const View& view, const tenancy::Contents& contents,
                                                   std::int64_t now) {
  if (now < next_at_ || contents.partitioned.empty()) return {};
  next_at_ = now + interval;
  if (sweep_.empty()) begin_sweep(view, contents);
  std::vector<std::string> due;
  for (; !sweep_.empty() && due.size() < pipelines_max; sweep_.pop_back()) due.push_back(sweep_.back());
  return due;
}

void BalanceSchedule::begin_sweep(const View& view, const tenancy::Contents& contents) {
  std::vector<MachineState> machines;
  machines.reserve(view.machines.size());
  for (const MachineView& each : view.machines) {
    machines.emplace_back(each.record, contents.placed.of(each.id()).stamp, can_keep_tasks(each, true),
                          each.refusal(true).empty(), each.refusal(false).empty());
  }
  sweep_ = std::exchange(uneven_, {});
  if (machines == machines_) return;
  machines_ = std::move(machines);
  sweep_.clear();
  for (const std::string& id : contents.partitioned) {
    if (contents.programs.find(id)->partitioning.is_independent) sweep_.push_back(id);
  }
}

}  // namespace varpulis::cluster
