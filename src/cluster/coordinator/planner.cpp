#include "cluster/coordinator/planner.h"

#include <set>

#include "base/hinted_message.h"
#include "cluster/coordinator/choice.h"

namespace varpulis::cluster {
namespace {

using Phase = TaskReport::Phase;

constexpr std::size_t departures_max = 2;       // from one machine at a time
constexpr std::size_t failures_to_give_up = 3;  // a machine for a start, or a move for a takeover
constexpr std::size_t balancing_moves_max = 4;  // at a time: of one pipeline, and to one machine

tenancy::Place place_at(const PlacementView& placement, const std::string& machine) {
  return {.id = placement.record->id,
          .generation = placement.record->generation,
          .machine = machine,
          .above = placement.at_owner ? placement.at_owner->owner_generation : 0};
}

/// Of a removed placement. A new leader does not know whether a route end has stopped until its worker reports.
bool may_still_run(const PlacementView& placement, const MachineView* owner) {
  return owner != nullptr && !owner->is_silent && (placement.at_owner || (placement.has_routes && !owner->report));
}

bool awaits_first_reports(const View& view) {
  return std::ranges::any_of(view.machines, [](const MachineView& each) { return !each.report && !each.is_lost(); });
}

class Planner {
 public:
  Planner(const View& view, const Policy& policy) : view_(view), policy_(policy), choice_(view) {
    for (const PlacementView& each : view.placements) {
      if (!each.record->target.empty()) {
        ++departures_[each.record->machine];
        ++arrivals_[each.record->target];
      }
      if (!each.program && each.has_routes && may_still_run(each, view.machine(each.record->machine)))
        stopping_routes_.insert(each.record->owner);
    }
  }

  [[nodiscard]] std::optional<Action> next_for(const PlacementView& placement) {
    const tenancy::Placement& record = *placement.record;
    const MachineView* const owner = view_.machine(record.machine);
    if (!placement.program) return removal(placement, owner);
    if (owner == nullptr) {
      // A new leader would put all tasks on the first worker that reports. The merging task runs them meanwhile.
      if (record.is_stateless() && awaits_first_reports(view_)) return std::nullopt;
      const bool is_new = record.generation == 0;
      // After a cluster restore, a replaced pipeline would exchange rows with a restored one under the same numbers.
      if (!is_new && placement.has_routes && stopping_routes_.contains(record.owner)) return std::nullopt;
      return elsewhere(placement, is_new ? policy_.strategy : Strategy::least_loaded,
                       is_new ? Reason::deploy : Reason::failover);
    }
    if (record.is_stateless()) return reassignment(placement, *owner);
    if (!record.target.empty()) return end_of_move(placement, *owner);
    // Only the journal in the stream can fence an owner that wakes up again.
    if (owner->is_lost() && record.is_replicated) {
      if (std::optional<Action> failover = elsewhere(placement, Strategy::least_loaded, Reason::failover))
        return failover;
    }
    if (owner->is_silent) return std::nullopt;
    if (!placement.may_try) return std::nullopt;
    const bool is_stuck = owner->is_cut_off || (owner->lacks_disk() && placement.wish == Task::Wish::run) ||
                          (placement.at_owner && placement.at_owner->journal_wait >= policy_.timeout);
    const bool is_spent = placement.is_in(Phase::spent) && placement.wish != Task::Wish::rest;
    std::optional<Action> action;
    if (record.is_replicated && (is_stuck || (is_spent && placement.failures + 1 >= failures_to_give_up)))
      action = elsewhere(placement, Strategy::least_loaded, Reason::failover);
    if (!action && owner->record->is_draining) action = departure(placement, *owner);
    if (!action && is_spent)
      action =
          Action{.placement = &placement, .command = place_at(placement, record.machine), .reason = Reason::restart};
    if (action && (is_spent || action->reason == Reason::failover))
      action->trouble = trouble_of(placement, owner).message;
    return action;
  }

  /// Starts the next moves toward an even spread of an independent pipeline. Call it after next_for().
  void balance(const std::string& pipeline, std::vector<Action>& actions) {
    std::size_t moving = 0;
    for (const PlacementView& each : view_.independent.at(pipeline)) moving += is_in_transit(each) ? 1U : 0U;
    for (const auto& [task, target] : choice_.spread_of(pipeline)->moves()) {
      const tenancy::Placement& record = *task->record;
      if (moving >= balancing_moves_max) return;
      if (!can_leave(*task) || arrivals_[target->id()] >= balancing_moves_max) continue;
      choice_.give(record, *target);
      ++moving;
      ++departures_[record.machine];
      ++arrivals_[target->id()];
      actions.push_back(relocation(*task, target->id(), Reason::rebalance));
    }
  }

 private:
  [[nodiscard]] bool is_in_transit(const PlacementView& task) const {
    const MachineView* const owner = view_.machine(task.record->machine);
    return !task.record->target.empty() ||
           (owner != nullptr && status_of(task, owner).state == hosting::Status::State::starting);
  }

  /// Balancing never forces a takeover: after repeated failures, a task stays until the coordinator has forgotten them.
  [[nodiscard]] bool can_leave(const PlacementView& task) {
    const tenancy::Placement& record = *task.record;
    const MachineView* const owner = view_.machine(record.machine);
    if (owner == nullptr || !can_keep_tasks(*owner, record.is_replicated) || owner->path.is_interrupted) return false;
    return task.wish == Task::Wish::run && task.runs() && task.at_owner->journal_wait < policy_.timeout &&
           record.target.empty() && task.may_try && task.failures < failures_to_give_up &&
           departures_[record.machine] < departures_max;
  }

  /// The merging task rebuilds a shuffle task wherever it is placed, so nothing has to be fenced or copied.
  [[nodiscard]] std::optional<Action> reassignment(const PlacementView& task, const MachineView& owner) {
    if (!owner.is_lost() && !owner.record->is_draining) return std::nullopt;
    return elsewhere(task, Strategy::least_loaded, owner.is_lost() ? Reason::failover : Reason::drain);
  }

  /// The owner first, which may still write checkpoints.
  [[nodiscard]] static std::optional<Action> removal(const PlacementView& placement, const MachineView* owner) {
    if (may_still_run(placement, owner)) return std::nullopt;
    return Action{.placement = &placement,
                  .command = tenancy::RemovePlacement{.id = placement.record->id},
                  .reason = Reason::removal};
  }

  [[nodiscard]] std::optional<Action> end_of_move(const PlacementView& placement, const MachineView& owner) const {
    const tenancy::Placement& record = *placement.record;
    const MachineView* const target = view_.machine(record.target);
    const TaskReport* const report = placement.at_target.get();
    std::string trouble;
    if (target == nullptr || target->is_lost())
      trouble = fmt::format("target worker {} is unresponsive", record.target);
    else if (report != nullptr && report->phase == Phase::not_arrived)
      trouble = report->failure.value_or(Failure{.message = "the target worker did not receive the state"}).message;
    else if (report == nullptr || report->phase != Phase::arrived) {
      if (!owner.is_lost()) return std::nullopt;
      trouble = fmt::format("source worker {} is unresponsive", record.machine);
    }
    return Action{
        .placement = &placement,
        .command =
            tenancy::EndMove{.id = record.id, .target_number = record.target_number, .has_moved = trouble.empty()},
        .trouble = trouble};
  }

  [[nodiscard]] std::optional<Action> departure(const PlacementView& placement, const MachineView& owner) {
    const tenancy::Placement& record = *placement.record;
    // One that is starting is worth waiting for: it moves with less of a pause.
    const bool starts = placement.wish == Task::Wish::run && (!placement.at_owner || placement.is_in(Phase::opening));
    if (record.has_files || starts || departures_[record.machine] >= departures_max) return std::nullopt;
    const MachineView* const target = choice_.best_for(record, Strategy::least_loaded, owner.record->release);
    if (target == nullptr) return std::nullopt;
    choice_.give(record, *target);
    ++departures_[record.machine];
    return relocation(placement, target->id(), Reason::drain);
  }

  [[nodiscard]] std::optional<Action> elsewhere(const PlacementView& placement, Strategy strategy, Reason reason) {
    const tenancy::Placement& record = *placement.record;
    const MachineView* const owner = view_.machine(record.machine);
    const MachineView* target = owner == nullptr ? nullptr : choice_.best_for(record, strategy, owner->record->release);
    // An older release may well read the state, and says so if it cannot.
    if (target == nullptr) target = choice_.best_for(record, strategy, {});
    if (target == nullptr) return std::nullopt;
    choice_.give(record, *target);
    return Action{.placement = &placement, .command = place_at(placement, target->id()), .reason = reason};
  }

  const View& view_;
  const Policy& policy_;
  Choice choice_;
  std::map<std::string, std::size_t> departures_, arrivals_;
  std::set<std::string> stopping_routes_;  // tenants with a removed route end that may still run
};

}  // namespace

std::string_view name(Reason reason) {
  constexpr std::array<std::string_view, 7> names{"deploy",    "restart", "failover", "drain",
                                                  "rebalance", "manual",  "removal"};
  return names[static_cast<std::size_t>(reason)];
}

std::vector<Action> plan(const View& view, const Policy& policy) {
  if (view.placements.empty() && view.uneven.empty()) return {};
  Planner planner(view, policy);
  std::vector<Action> actions;
  for (const PlacementView& placement : view.placements) {
    if (std::optional<Action> action = planner.next_for(placement)) actions.push_back(std::move(*action));
    if (actions.size() == planned_actions_max) break;
  }
  if (view.uneven.empty() || awaits_first_reports(view)) return actions;
  for (const std::string& pipeline : view.uneven) {
    if (actions.size() + balancing_moves_max <= planned_actions_max) planner.balance(pipeline, actions);
  }
  return actions;
}

bool is_at_rest(const MachineView* machine) {
  return machine != nullptr && !machine->is_lost() && !machine->is_cut_off && !machine->lacks_disk() &&
         !machine->has_ailing && !machine->record->is_draining;
}

Action relocation(const PlacementView& placement, const std::string& target, Reason reason) {
  const tenancy::Placement& record = *placement.record;
  if (record.is_stateless() ||
      (record.is_replicated && (!placement.runs() || placement.failures >= failures_to_give_up)))
    return {.placement = &placement, .command = place_at(placement, target), .reason = reason};
  return {.placement = &placement,
          .command = tenancy::BeginMove{.id = record.id, .generation = record.generation, .target = target},
          .reason = reason};
}

std::vector<Action> plan_rebalance(const View& view) {
  std::vector<const PlacementView*> movable;
  for (const PlacementView& each : view.placements) {
    const tenancy::Placement& record = *each.record;
    if (each.program && each.runs() && !record.has_files && record.affinity.empty() && record.target.empty())
      movable.push_back(&each);
  }
  std::ranges::stable_sort(movable, std::greater(),
                           [](const PlacementView* each) { return each->at_owner->status->events; });
  Choice choice(view, true);
  std::map<std::string_view, std::ptrdiff_t> gains;  // by machine
  std::map<std::string, View::Counts> tasks = view.tasks;
  std::vector<Action> actions;
  for (const PlacementView* const placement : movable) {
    const MachineView* const source = view.machine(placement->record->machine);
    if (source == nullptr || source->is_silent) continue;
    const MachineView* const target =
        choice.best_of_all(*placement->record, Strategy::least_loaded, source->record->release);
    const std::size_t left = source->programs + static_cast<std::size_t>(gains[source->id()]);
    if (target == nullptr) continue;
    const bool evens_load = Choice::load_of(*target, target->programs + 1) < Choice::load_of(*source, left);
    if (const std::string& id = placement->record->program; placement->is_independent_task()) {
      // Rounds keep these tasks even, and would answer any other move with a second one.
      if (!evens_load ||
          !choice.spread_of(tenancy::pipeline_of(id))->after(*placement->record, *target).moves().empty())
        continue;
    } else if (tenancy::is_task(id)) {
      // An even spread of a pipeline's tasks takes precedence over an even load.
      View::Counts& siblings = tasks[std::string(tenancy::pipeline_of(id))];
      if (siblings[source->id()] < siblings[target->id()] + (evens_load ? 1 : 2)) continue;
      --siblings[source->id()];
      ++siblings[target->id()];
    } else if (!evens_load) {
      continue;
    }
    --gains[source->id()];
    ++gains[target->id()];
    choice.give(*placement->record, *target);
    actions.push_back(relocation(*placement, target->id(), Reason::rebalance));
  }
  return actions;
}

std::optional<Error> lack_of_machines(const View& view, bool is_replicated, const MachineView* source) {
  constexpr std::size_t named_max = 5;
  std::vector<std::string> causes;
  for (const MachineView& each : view.machines) {
    const std::string refusal = each.refusal(is_replicated, source).message;
    if (refusal.empty()) return std::nullopt;
    if (causes.size() < named_max) causes.push_back(fmt::format("{} {}", each.id(), refusal));
  }
  if (causes.empty())
    causes.emplace_back("no worker is registered. Hint: start one with `varpulis server --coordinator URL`");
  return Error(ErrorCode::unavailable,
               with_default_hint(fmt::format("no worker can accept a pipeline: {}", fmt::join(causes, "; ")),
                                 "check the workers with `varpulis cluster status` or add a worker, then retry"));
}

}  // namespace varpulis::cluster
