#include "cluster/coordinator/planner.h"

#include <map>

namespace varpulis::cluster {
namespace {

using Phase = TaskReport::Phase;

constexpr std::size_t departures_max = 2;       // from one machine at a time
constexpr std::size_t failures_to_give_up = 3;  // a machine for a start, or a move for a takeover

/// `affinity` is the id of a machine, or one of its labels.
bool suits(const tenancy::Machine& machine, const std::string& affinity) {
  return machine.id == affinity ||
         fmt::format(",{},", machine.labels).find(fmt::format(",{},", affinity)) != std::string::npos;
}

double load_of(const MachineView& machine, std::size_t programs) {
  return static_cast<double>(programs) / static_cast<double>(std::max<std::uint64_t>(machine.record->cores, 1));
}

tenancy::Place place_at(const PlacementView& placement, const std::string& machine) {
  return {.id = placement.record->id,
          .generation = placement.record->generation,
          .machine = machine,
          .above = placement.at_owner ? placement.at_owner->owner_generation : 0};
}

class Planner {
 public:
  Planner(const View& view, const Policy& policy) : view_(view), policy_(policy), machines_(view.machines) {
    for (const PlacementView& each : view.placements) {
      if (!each.record->target.empty()) ++departures_[each.record->machine];
      ++of_owner_[{each.record->machine, each.record->owner}];
    }
  }

  [[nodiscard]] std::optional<Action> next_for(const PlacementView& placement) {
    const tenancy::Placement& record = *placement.record;
    const MachineView* const owner = view_.machine(record.machine);
    if (!placement.program) return removal(placement, owner);
    if (owner == nullptr) {
      const bool is_new = record.generation == 0;
      return elsewhere(placement, is_new ? policy_.strategy : Strategy::least_loaded,
                       is_new ? Reason::deploy : Reason::failover);
    }
    if (!record.target.empty()) return end_of_move(placement, *owner);
    // Only the journal in the stream can fence an owner that wakes up again.
    if (owner->is_silent)
      return record.is_replicated ? elsewhere(placement, Strategy::least_loaded, Reason::failover) : std::nullopt;
    if (!placement.may_try) return std::nullopt;
    const bool is_stuck = owner->is_cut_off || (owner->lacks_disk() && placement.wish == Task::Wish::run) ||
                          (placement.at_owner && placement.at_owner->journal_wait >= policy_.timeout);
    const bool is_spent = placement.is_in(Phase::spent) && placement.wish == Task::Wish::run;
    std::optional<Action> action;
    if (record.is_replicated && (is_stuck || (is_spent && placement.failures + 1 >= failures_to_give_up)))
      action = elsewhere(placement, Strategy::least_loaded, Reason::failover);
    if (!action && owner->record->is_draining) action = departure(placement);
    if (!action && is_spent)
      action =
          Action{.placement = &placement, .command = place_at(placement, record.machine), .reason = Reason::restart};
    if (action && (is_spent || action->reason == Reason::failover)) action->trouble = trouble_of(placement, owner);
    return action;
  }

 private:
  /// The owner first, which may still write checkpoints.
  [[nodiscard]] static std::optional<Action> removal(const PlacementView& placement, const MachineView* owner) {
    if (owner != nullptr && !owner->is_silent && placement.at_owner) return std::nullopt;
    return Action{.placement = &placement,
                  .command = tenancy::RemovePlacement{.id = placement.record->id},
                  .reason = Reason::removal};
  }

  [[nodiscard]] std::optional<Action> end_of_move(const PlacementView& placement, const MachineView& owner) const {
    const tenancy::Placement& record = *placement.record;
    const MachineView* const target = view_.machine(record.target);
    const TaskReport* const report = placement.at_target.get();
    std::string trouble;
    if (target == nullptr || target->is_silent) trouble = fmt::format("its target {} is silent", record.target);
    else if (report != nullptr && report->phase == Phase::not_arrived)
      trouble = report->failure.value_or(Failure{.message = "it has not arrived"}).message;
    else if (report == nullptr || report->phase != Phase::arrived) {
      if (!owner.is_silent) return std::nullopt;
      trouble = fmt::format("its source {} is silent", record.machine);
    }
    return Action{
        .placement = &placement,
        .command =
            tenancy::EndMove{.id = record.id, .target_number = record.target_number, .has_moved = trouble.empty()},
        .trouble = trouble};
  }

  [[nodiscard]] std::optional<Action> departure(const PlacementView& placement) {
    const tenancy::Placement& record = *placement.record;
    // One that is starting is worth waiting for: it moves with less of a pause.
    const bool starts = placement.wish == Task::Wish::run && (!placement.at_owner || placement.is_in(Phase::opening));
    if (record.has_files || starts || departures_[record.machine] >= departures_max) return std::nullopt;
    const MachineView* const target = choose(placement, Strategy::least_loaded);
    if (target == nullptr) return std::nullopt;
    ++departures_[record.machine];
    return relocation(placement, target->id(), Reason::drain);
  }

  [[nodiscard]] std::optional<Action> elsewhere(const PlacementView& placement, Strategy strategy, Reason reason) {
    const MachineView* const target = choose(placement, strategy);
    if (target == nullptr) return std::nullopt;
    return Action{.placement = &placement, .command = place_at(placement, target->id()), .reason = reason};
  }

  /// Another machine than its own, on which it is counted from now on. Null: none can take it.
  [[nodiscard]] const MachineView* choose(const PlacementView& placement, Strategy strategy) {
    const tenancy::Placement& record = *placement.record;
    std::vector<MachineView*> able;
    for (MachineView& each : machines_) {
      if (each.id() != record.machine && each.refusal(record.is_replicated).empty()) able.push_back(&each);
    }
    const auto is_unsuited = [&record](const MachineView* each) { return !suits(*each->record, record.affinity); };
    if (!record.affinity.empty() && !std::ranges::all_of(able, is_unsuited)) std::erase_if(able, is_unsuited);
    if (able.empty()) return nullptr;
    const auto burden = [&](const MachineView* each) {
      const std::size_t alike = strategy == Strategy::spread ? of_owner_[{each->id(), record.owner}] : 0;
      return std::tuple(alike, load_of(*each, each->programs), each->programs);
    };
    MachineView* const chosen = strategy == Strategy::round_robin ? able[record.turn % able.size()]
                                                                  : *std::ranges::min_element(able, {}, burden);
    ++chosen->programs;
    ++of_owner_[{chosen->id(), record.owner}];
    return chosen;
  }

  const View& view_;
  const Policy& policy_;
  std::vector<MachineView> machines_;  // with the programs that this plan adds
  std::map<std::string, std::size_t> departures_;
  std::map<std::pair<std::string, std::string>, std::size_t> of_owner_;  // programs by machine and tenant
};

}  // namespace

std::string_view name(Reason reason) {
  constexpr std::array<std::string_view, 7> names{"deploy",    "restart", "failover", "drain",
                                                  "rebalance", "manual",  "removal"};
  return names[static_cast<std::size_t>(reason)];
}

std::vector<Action> plan(const View& view, const Policy& policy) {
  Planner planner(view, policy);
  std::vector<Action> actions;
  for (const PlacementView& placement : view.placements) {
    if (std::optional<Action> action = planner.next_for(placement)) actions.push_back(std::move(*action));
  }
  return actions;
}

Action relocation(const PlacementView& placement, const std::string& target, Reason reason) {
  const tenancy::Placement& record = *placement.record;
  if (record.is_replicated && (!placement.runs() || placement.failures >= failures_to_give_up))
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
  View planned{.machines = view.machines, .placements = {}};
  std::vector<Action> actions;
  for (const PlacementView* const placement : movable) {
    const auto source = std::ranges::find(planned.machines, placement->record->machine, &MachineView::id);
    if (source == planned.machines.end() || source->is_silent) continue;
    MachineView* target = nullptr;
    const auto load_with_it = [](const MachineView& machine) { return load_of(machine, machine.programs + 1); };
    for (MachineView& each : planned.machines) {
      const bool is_able = each.refusal(placement->record->is_replicated).empty();
      if (is_able && (target == nullptr || load_with_it(each) < load_with_it(*target))) target = &each;
    }
    if (target == nullptr || load_with_it(*target) >= load_of(*source, source->programs)) continue;
    --source->programs;
    ++target->programs;
    actions.push_back(relocation(*placement, target->id(), Reason::rebalance));
  }
  return actions;
}

std::optional<Error> lack_of_machines(const View& view, bool is_replicated) {
  constexpr std::size_t named_max = 5;
  std::vector<std::string> causes;
  for (const MachineView& each : view.machines) {
    const std::string_view refusal = each.refusal(is_replicated);
    if (refusal.empty()) return std::nullopt;
    if (causes.size() < named_max) causes.push_back(fmt::format("{} {}", each.id(), refusal));
  }
  if (causes.empty()) causes.emplace_back("none has registered; `varpulis server --coordinator URL` starts one");
  return Error(ErrorCode::unavailable, fmt::format("no worker can take a pipeline: {}", fmt::join(causes, "; ")));
}

}  // namespace varpulis::cluster
