#include "cluster/coordinator/task_spread.h"

#include "cluster/coordinator/choice.h"
#include "cluster/releases.h"

namespace varpulis::cluster {

bool can_keep_tasks(const MachineView& machine, bool is_replicated) {
  if (machine.is_lost() || machine.record->is_draining) return false;
  return !is_replicated || (!machine.is_cut_off && !machine.lacks_disk());
}

bool would_move_back(const View& view, const tenancy::Placement& task, const MachineView& target) {
  const auto tasks = view.independent.find(tenancy::pipeline_of(task.program));
  if (tasks == view.independent.end()) return false;
  return std::ranges::any_of(TaskSpread(tasks->second, view.machines).after(task, target).moves(),
                             [&task](const TaskSpread::Move& each) { return each.task->record->id == task.id; });
}

TaskSpread::TaskSpread(std::span<const PlacementView> tasks, std::span<const MachineView> machines)
    : machines_(machines) {
  for (const PlacementView& each : tasks) {
    const tenancy::Placement& record = *each.record;
    slots_.push_back({.task = &each,
                      .machine = find_machine(record.target.empty() ? record.machine : record.target),
                      .role = tenancy::task_index(record.program) < each.program->partitioning.count ? 0U : 1U});
  }
  // After a failed move, the same task is chosen again, so that its backoff applies. Otherwise the earliest arrival
  // leaves first, so that a task stays where an operator has put it.
  std::ranges::stable_sort(slots_, {}, [](const Slot& each) {
    const PlacementView& task = *each.task;
    return std::tuple(!task.record->target.empty(), !task.runs(), task.failures == 0, task.record->number);
  });
  choose_members();
}

const MachineView* TaskSpread::find_machine(const std::string& id) const {
  const auto found = std::ranges::lower_bound(machines_, id, {}, &MachineView::id);
  return found != machines_.end() && found->id() == id ? &*found : nullptr;
}

std::size_t TaskSpread::slot_of(const tenancy::Placement& task) const {
  const auto found = std::ranges::find_if(slots_, [&](const Slot& each) { return each.task->record->id == task.id; });
  return static_cast<std::size_t>(found - slots_.begin());
}

std::vector<TaskSpread::Member> TaskSpread::eligible_machines() const {
  std::vector<Member> all;
  all.reserve(machines_.size());
  for (const MachineView& each : machines_) all.push_back({.machine = &each});
  const MachineView* oldest = nullptr;  // by release
  for (const Slot& each : slots_) {
    if (each.machine == nullptr) continue;
    ++all[static_cast<std::size_t>(each.machine - machines_.data())].held[each.role];
    if (oldest == nullptr || is_later_release(oldest->record->release, each.machine->record->release))
      oldest = each.machine;
  }
  const tenancy::Placement& sample = *slots_.front().task->record;
  std::erase_if(all, [&](const Member& each) {
    if (!can_keep_tasks(*each.machine, sample.is_replicated)) return true;
    return each.held[0] + each.held[1] == 0 && !each.machine->refusal(sample.is_replicated, oldest).empty();
  });
  const auto is_unsuited = [&](const Member& each) { return !each.machine->suits(sample.affinity); };
  if (!std::ranges::all_of(all, is_unsuited)) std::erase_if(all, is_unsuited);
  return all;
}

void TaskSpread::choose_members() {
  if (slots_.empty()) return;
  std::vector<Member> all = eligible_machines();
  eligible_ = all.size();
  const tenancy::Partitioning& partitioning = slots_.front().task->program->partitioning;
  std::size_t count = std::min<std::size_t>(eligible_, std::max(partitioning.count, partitioning.readers));
  if (partitioning.workers > 0) count = std::min<std::size_t>(count, partitioning.workers);
  const auto burden = [](const MachineView* each) {
    return std::tuple(each->programs >= each->record->programs_max, Choice::load_of(*each, each->programs), each);
  };
  const auto end = all.begin() + static_cast<std::ptrdiff_t>(count);
  std::partial_sort(all.begin(), end, all.end(), [&](const Member& a, const Member& b) {
    return a.held != b.held ? a.held > b.held : burden(a.machine) < burden(b.machine);
  });
  members_.assign(all.begin(), end);
}

const TaskSpread::Member* TaskSpread::emptiest_for(const Slot& slot, const std::string& release) const {
  const auto burden = [&slot](const Member& each) {
    return std::pair(each.held[slot.role], Choice::load_of(*each.machine, each.machine->programs + each.reserved));
  };
  const Member* best = nullptr;
  for (const Member& each : members_) {
    const MachineView& machine = *each.machine;
    if (&machine == slot.machine || (best != nullptr && burden(each) >= burden(*best))) continue;
    if (machine.programs + each.reserved < machine.record->programs_max &&
        machine.refusal(slot.task->record->is_replicated).empty() &&
        !is_later_release(release, machine.record->release))
      best = &each;
  }
  return best;
}

const MachineView* TaskSpread::best_for(const tenancy::Placement& task, const std::string& release) const {
  const std::size_t slot = slot_of(task);
  const Member* const best = slot < slots_.size() ? emptiest_for(slots_[slot], release) : nullptr;
  return best == nullptr ? nullptr : best->machine;
}

void TaskSpread::assign(const tenancy::Placement& task, const MachineView& target) {
  const auto slot = slots_.begin() + static_cast<std::ptrdiff_t>(slot_of(task));
  if (slot == slots_.end()) return;
  const MachineView* const source = std::exchange(slot->machine, find_machine(target.id()));
  for (Member& each : members_) {
    if (each.machine == source) --each.held[slot->role];
    if (each.machine == slot->machine) ++each.held[slot->role];
  }
  std::rotate(slot, slot + 1, slots_.end());
}

TaskSpread TaskSpread::after(const tenancy::Placement& task, const MachineView& target) const {
  TaskSpread next = *this;
  next.assign(task, target);
  next.choose_members();
  return next;
}

/// From a machine that is no member, or else from the fullest member.
std::optional<TaskSpread::Move> TaskSpread::next_move(std::size_t role) const {
  std::optional<Move> best;
  std::size_t most = 1;
  for (const Slot& each : slots_) {
    if (each.role != role || each.task->record->has_files) continue;
    const auto source = std::ranges::find(members_, each.machine, &Member::machine);
    const std::size_t held = source == members_.end() ? SIZE_MAX : source->held[role];
    if (held <= most) continue;
    const Member* const target = emptiest_for(each, each.machine == nullptr ? "" : each.machine->record->release);
    if (target == nullptr || target->held[role] + 2 > held) continue;
    best = Move{.task = each.task, .target = target->machine};
    most = held;
  }
  return best;
}

std::vector<TaskSpread::Move> TaskSpread::moves() const {
  TaskSpread future = *this;
  std::vector<Move> all;
  for (const std::size_t role : {0U, 1U}) {
    while (const std::optional<Move> move = future.next_move(role)) {
      future.assign(*move->task->record, *move->target);
      ++std::ranges::find(future.members_, move->target, &Member::machine)->reserved;
      all.push_back(*move);
    }
  }
  return all;
}

}  // namespace varpulis::cluster
