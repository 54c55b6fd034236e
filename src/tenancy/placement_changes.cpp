#include "tenancy/placement_changes.h"

#include "tenancy/tasks.h"

namespace varpulis::tenancy {
namespace {

Error no_machine(const std::string& id) {
  return {ErrorCode::not_found, fmt::format("worker '{}' not found. Hint: `varpulis cluster status` lists "
                                            "the workers",
                                            id)};
}
Error outdated() {
  return {ErrorCode::unavailable, "the pipeline's placement changed during the request. Hint: retry"};
}

Result<Placement> placement_named(const std::string& id, const Contents& now) {
  if (const std::shared_ptr<const Placement> placement = now.placements.find(id)) return *placement;
  return Error(
      ErrorCode::not_found,
      fmt::format("placement '{}' not found; the pipeline may have been removed. Hint: check with `varpulis pipelines`",
                  id));
}

/// States share the numbers of programs.
Result<std::uint32_t> take_state_number(const Contents& now, std::vector<Change>& changes) {
  if (now.next_program > std::numeric_limits<std::uint32_t>::max())
    return Error(ErrorCode::limit_exceeded,
                 "the cluster has used up its internal ids for placements. Hint: use `varpulis backup` and `varpulis "
                 "restore` to migrate to a new cluster");
  changes.emplace_back(NextProgram{now.next_program + 1});
  return static_cast<std::uint32_t>(now.next_program);
}

void end_move(Placement& placement) {
  placement.target.clear();
  placement.target_number = 0;
}

}  // namespace

Result<std::vector<Change>> placement_changes(const Remove<Machine>& command, const Contents& now) {
  if (!now.machines.find(command.id)) return no_machine(command.id);
  std::vector<Change> changes{Removed<Machine>{command.id}};
  for (const std::shared_ptr<const Placement>& each : now.placements.of({})) {
    if (each->machine != command.id && each->target != command.id) continue;
    Placement placement = *each;
    if (placement.machine == command.id) placement.machine.clear();
    end_move(placement);
    changes.emplace_back(std::make_shared<const Placement>(std::move(placement)));
  }
  return changes;
}

Result<std::vector<Change>> placement_changes(const DrainMachine& command, const Contents& now) {
  const std::shared_ptr<const Machine> before = now.machines.find(command.id);
  if (!before) return no_machine(command.id);
  Machine machine = *before;
  machine.is_draining = command.is_draining;
  return std::vector<Change>{std::make_shared<const Machine>(std::move(machine))};
}

Result<std::vector<Change>> placement_changes(const AddPlacement& command, const Contents& now) {
  const std::shared_ptr<const Program> program = now.program_with_state(command.program);
  if (!program)
    return Error(
        ErrorCode::not_found,
        fmt::format("pipeline '{}' not found. Hint: `varpulis pipelines` lists the pipelines", command.program));
  const std::string id = placement_id(program->id, program->number);
  std::vector<Change> changes;
  std::shared_ptr<const Placement> placement = now.placements.find(id);
  if (!placement) {
    if (command.only_tasks) return changes;
    placement = std::make_shared<const Placement>(Placement{.id = id,
                                                            .created_at = program->created_at,
                                                            .program = program->id,
                                                            .owner = program->tenant,
                                                            .turn = now.placed.next_turn(),
                                                            .is_replicated = command.is_replicated,
                                                            .has_files = command.has_files,
                                                            .affinity = command.affinity,
                                                            .journal_stream = command.journal_stream});
    changes.emplace_back(placement);
  }
  place_shuffle_tasks(*program, *placement, now, changes);
  return changes;
}

Result<std::vector<Change>> placement_changes(const Place& command, const Contents& now) {
  VARPULIS_TRY(Placement placement, placement_named(command.id, now));
  if (!now.machines.find(command.machine)) return no_machine(command.machine);
  const bool is_only_there = !placement.can_fail_over() && !placement.machine.empty();
  if (placement.generation != command.generation || (is_only_there && placement.machine != command.machine))
    return outdated();
  std::vector<Change> changes;
  if (!is_only_there) { VARPULIS_TRY(placement.number, take_state_number(now, changes)); }
  placement.machine = command.machine;
  placement.generation = std::max(placement.generation, command.above) + 1;
  end_move(placement);
  changes.emplace_back(std::make_shared<const Placement>(std::move(placement)));
  return changes;
}

Result<std::vector<Change>> placement_changes(const BeginMove& command, const Contents& now) {
  VARPULIS_TRY(Placement placement, placement_named(command.id, now));
  if (!now.machines.find(command.target)) return no_machine(command.target);
  const bool is_at_rest = placement.target.empty() && !placement.machine.empty() && placement.machine != command.target;
  if (placement.generation != command.generation || !is_at_rest) return outdated();
  if (placement.has_files)
    return Error(ErrorCode::invalid_argument,
                 "the pipeline uses local files, so it is pinned to its node. Hint: replace its file connectors with "
                 "network connectors before moving it");
  std::vector<Change> changes;
  VARPULIS_TRY(placement.target_number, take_state_number(now, changes));
  placement.target = command.target;
  changes.emplace_back(std::make_shared<const Placement>(std::move(placement)));
  return changes;
}

Result<std::vector<Change>> placement_changes(const EndMove& command, const Contents& now) {
  VARPULIS_TRY(Placement placement, placement_named(command.id, now));
  if (placement.target.empty() || placement.target_number != command.target_number) return outdated();
  if (command.has_moved) {
    placement.machine = placement.target;
    placement.number = placement.target_number;
    ++placement.generation;
  }
  end_move(placement);
  return std::vector<Change>{std::make_shared<const Placement>(std::move(placement))};
}

Result<std::vector<Change>> placement_changes(const Replicate& command, const Contents& now) {
  VARPULIS_TRY(Placement placement, placement_named(command.id, now));
  std::vector<Change> changes;
  VARPULIS_TRY(placement.number, take_state_number(now, changes));
  placement.is_replicated = true;
  placement.journal_stream = command.journal_stream;
  placement.generation = std::max(placement.generation, command.above) + 1;
  end_move(placement);
  changes.emplace_back(std::make_shared<const Placement>(std::move(placement)));
  return changes;
}

Result<std::vector<Change>> placement_changes(const RemovePlacement& command, const Contents& now) {
  VARPULIS_CHECK(placement_named(command.id, now));
  return std::vector<Change>{Removed<Placement>{command.id}};
}

}  // namespace varpulis::tenancy
