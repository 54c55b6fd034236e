// The views of a coordinator: of all, of machines, of one program, and of what a round has to look at.
#include "cluster/coordinator/coordinator.h"
#include "cluster/coordinator/task_spread.h"
#include "cluster/routes/member_routes.h"

namespace varpulis::cluster {
namespace {

/// Workers do not report shuffle tasks. Such a task is in the state of its merging task, which drives it.
std::shared_ptr<const TaskReport> shuffle_task_report(const tenancy::Placement& task, const tenancy::Contents& contents,
                                                      const Roster& roster) {
  const auto pipeline = contents.programs.find(tenancy::pipeline_of(task.program));
  const auto placed =
      pipeline ? contents.placements.find(tenancy::placement_id(pipeline->id, pipeline->number)) : nullptr;
  const auto merging = placed ? roster.task(placed->machine, placed->number, placed->generation) : nullptr;
  if (!merging) return nullptr;
  TaskReport report{.state = task.id,
                    .generation = task.generation,
                    .number = task.number,
                    .phase = merging->phase,
                    .failure = merging->failure};
  if (merging->status) report.status = {.state = merging->status->state, .failure = merging->status->failure};
  return std::make_shared<const TaskReport>(std::move(report));
}

}  // namespace

PlacementView Coordinator::view_of(const std::shared_ptr<const tenancy::Placement>& record,
                                   const tenancy::Contents& contents) const {
  PlacementView view{.record = record, .program = contents.program_of(*record)};
  view.wish = wish_for(view.program.get(), contents, scheduler_.date());
  view.at_owner = roster_.task(record->machine, record->number, record->generation);
  if (record->is_stateless() && view.program) view.at_owner = shuffle_task_report(*record, contents, roster_);
  if (!view.program || record->machine.empty()) {
    // A replaced task conflicts only with the restored one of the same id.
    const auto current = contents.programs.find(record->program);
    view.has_routes = (current && current->partitioning.readers > 0) ||
                      !routes_of_member(contents, record->owner, record->program).empty();
  }
  if (!record->target.empty())
    view.at_target = roster_.task(record->target, record->target_number, record->generation + 1);
  const MutexLock lock(mutex_);
  if (const auto found = failures_.find(record->id); found != failures_.end()) {
    view.failures = found->second.count;
    view.may_try = scheduler_.now() >= found->second.next_at;
    view.trouble = found->second.trouble;
  }
  return view;
}

MachineView Coordinator::view_of(std::shared_ptr<const tenancy::Machine> record) const {
  MachineView view = roster_.view(std::move(record), scheduler_.now());
  view.path = paths_.path_to(view);
  return view;
}

std::vector<PlacementView> Coordinator::task_views(const std::string& pipeline,
                                                   const tenancy::Contents& contents) const {
  std::vector<PlacementView> tasks;
  for (const auto& task : contents.placements.beginning_with(pipeline + "#")) {
    if (PlacementView each = view_of(task, contents); each.is_independent_task()) tasks.push_back(std::move(each));
  }
  return tasks;
}

void Coordinator::add_siblings(View& view, const tenancy::Contents& contents) const {
  for (const PlacementView& each : view.placements) {
    if (!each.program || !tenancy::is_task(each.record->program)) continue;
    const auto [counts, is_new] = view.tasks.try_emplace(std::string(tenancy::pipeline_of(each.record->program)));
    if (!is_new) continue;
    for (const auto& task : contents.placements.beginning_with(counts->first + "#")) {
      if (contents.program_of(*task)) ++counts->second[task->target.empty() ? task->machine : task->target];
    }
    if (each.is_independent_task()) view.independent[counts->first] = task_views(counts->first, contents);
  }
}

View Coordinator::machines_in(const tenancy::Contents& contents) const {
  View view;
  for (auto& record : contents.machines.beginning_with({})) {
    MachineView& machine = view.machines.emplace_back(view_of(std::move(record)));
    machine.programs = contents.placed.of(machine.id()).placements.size();
  }
  return view;
}

View Coordinator::machines() const {
  View view;
  registry_.read([&](const tenancy::Contents& contents) { view = machines_in(contents); });
  return view;
}

View Coordinator::view() const {
  View view;
  registry_.read([&](const tenancy::Contents& contents) {
    view = machines_in(contents);
    view.placements.reserve(contents.placements.of({}).size());
    for (const auto& placement : contents.placements.of({})) view.placements.push_back(view_of(placement, contents));
    add_siblings(view, contents);
  });
  return view;
}

std::vector<PlacementView> Coordinator::placements_at(std::string_view machine) const {
  std::vector<PlacementView> all;
  registry_.read([&](const tenancy::Contents& contents) {
    for (const auto& placement : contents.placed.of(machine).placements) all.push_back(view_of(placement, contents));
  });
  return all;
}

View Coordinator::agenda() {
  View view;
  registry_.read([&](const tenancy::Contents& contents) {
    view = machines_in(contents);
    tenancy::PlacementSet due = contents.placed.unsettled();
    for (const auto& [id, own] : contents.placed.by_machine()) {
      if (!is_at_rest(view.machine(id))) due.insert(own.placements.begin(), own.placements.end());
    }
    view.placements.reserve(due.size());
    for (const auto& placement : due) {
      view.placements.push_back(view_of(placement, contents));
      if (placement->generation == 0 && options_.policy.strategy == Strategy::spread)
        view.spread.try_emplace(placement->owner, contents.placed.machines_of(placement->owner));
    }
    add_siblings(view, contents);
    view.uneven = balancing_.take_due(view, contents, scheduler_.now());
    for (const std::string& id : view.uneven) {
      if (!view.independent.contains(id)) view.independent[id] = task_views(id, contents);
    }
  });
  std::erase_if(view.uneven, [&view](const std::string& id) {
    return TaskSpread(view.independent.at(id), view.machines).moves().empty();
  });
  for (const std::string& id : view.uneven) balancing_.check_again(id);
  return view;
}

std::optional<Located> Coordinator::locate(std::string_view program) const {
  std::shared_ptr<const tenancy::Program> record;
  registry_.read([&](const tenancy::Contents& contents) { record = contents.program_or_task(program); });
  std::optional<Located> found =
      record ? locate_placement(tenancy::placement_id(record->id, record->number)) : std::nullopt;
  return found && found->placement.program ? found : std::nullopt;
}

std::optional<Located> Coordinator::locate_placement(std::string_view id) const {
  std::optional<Located> found;
  registry_.read([&](const tenancy::Contents& contents) {
    const std::shared_ptr<const tenancy::Placement> placement = contents.placements.find(id);
    if (!placement) return;
    found = Located{.placement = view_of(placement, contents), .machine = {}};
    if (auto machine = contents.machines.find(placement->machine)) found->machine = view_of(std::move(machine));
  });
  return found;
}

}  // namespace varpulis::cluster
