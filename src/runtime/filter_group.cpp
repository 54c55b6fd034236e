#include "runtime/filter_group.h"

#include "runtime/stage_groups.h"

namespace varpulis::runtime {

FilterGroup::FilterGroup(GraphState& state, plan::FilterGroup filters)
    : state_(state),
      filters_(std::move(filters)),
      type_(state.raw_types.find(filters_.type)),
      index_(filters_),
      others_(filters_.stages.size()) {
  for (plan::PipelineGroup& each : plan::groups_behind_filters(*state.plan, filters_.stages, grouped_stages_min)) {
    others_ -= each.stages.size();
    shared_.push_back(std::make_unique<SharedFilters>(state, std::move(each), filters_, index_));
  }
  std::ranges::copy_if(filters_.stages, std::back_inserter(timed_),
                       [&](std::uint32_t rank) { return state.stages[rank].follows_time(); });
}

void FilterGroup::share_time(EpochTask& task) {
  constexpr std::size_t kinds_max = 8;  // the others are compared with none
  struct Kind {
    StageTime before;
    std::uint32_t rank;
  };
  std::vector<Kind> kinds;
  task.shared_time.resize(task.stage_count());
  for (const std::uint32_t rank : timed_) {
    StageTime& time = state_.times[rank];
    const auto kind = std::ranges::find_if(kinds, [&](const Kind& each) { return time.is_like(each.before); });
    if (kind != kinds.end()) {
      time.follow(state_.times[kind->rank]);
      task.shared_time[rank] = task.shared_time[kind->rank];
      continue;
    }
    if (kinds.size() < kinds_max) kinds.push_back({.before = time, .rank = rank});
    task.shared_time[rank] =
        &task.shared_times.emplace_back(time, task.arrivals, task.raw.events_of(state_.raw_types.timing(rank)));
  }
}

void FilterGroup::run(EpochTask& task, bool /*is_idle*/) {
  if (!timed_.empty()) share_time(task);
  if (task.stage_observer != nullptr) return;
  const RawRows::List of_type = task.raw.of({&type_, 1});
  if (of_type.size() != 1) return;
  const ConstantIndex::Found found = index_.look_up(*of_type.front());
  if (found.rows == nullptr) return;
  std::size_t left = others_;
  for (const std::unique_ptr<SharedFilters>& each : shared_) {
    if (each->run(found, task.epoch, task.together)) task.set_done(each->stages());
    else left += each->stages().size();
  }
  if (left == 0) return;
  const std::vector<SelectedRows>& selected = task.selected_rows.emplace_back(index_.select(found));
  task.selected.resize(task.stage_count());
  for (std::size_t i = 0; i < filters_.stages.size(); ++i) {
    // A late row counts as late whatever its value is.
    const SharedTime* const time = task.shared_time_of(filters_.stages[i]);
    if (time == nullptr || !time->has_late_rows()) task.selected[filters_.stages[i]] = &selected[index_.constant_of(i)];
  }
}

void FilterGroup::sync() {
  for (const std::unique_ptr<SharedFilters>& each : shared_) each->sync();
}

}  // namespace varpulis::runtime
