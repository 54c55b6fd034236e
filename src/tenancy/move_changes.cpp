#include "tenancy/move_changes.h"

#include "tenancy/limits.h"
#include "tenancy/placement_changes.h"
#include "tenancy/tasks.h"

namespace varpulis::tenancy {
namespace {

using MoveState = Move::State;

Result<Move> move_in_state(const std::string& id, MoveState state, const Contents& now) {
  const std::shared_ptr<const Move> move = now.moves.find(id);
  if (!move)
    return Error(ErrorCode::not_found,
                 fmt::format("move '{}' was canceled or removed in the meantime. Hint: run `varpulis pipelines` on "
                             "both servers, and start the move again if the pipeline is still on the source",
                             id));
  if (move->state != state)
    return Error(ErrorCode::unavailable,
                 "the state of the move changed during the request. Hint: check `varpulis moves` "
                 "before you retry");
  return *move;
}

/// What is left of the times that the program was here before.
void forget_earlier_moves(const Move& arrival, const Contents& now, std::vector<Change>& changes) {
  std::vector<const Move*> arrivals;
  for (const std::shared_ptr<const Move>& each : now.moves.of(arrival.tenant)) {
    if (each->program.id != arrival.program.id) continue;
    if (each->state == MoveState::released) changes.emplace_back(Removed<Move>{each->id});
    if (each->state == MoveState::arrived) arrivals.push_back(each.get());
  }
  for (std::size_t i = 0; i + moves_kept <= arrivals.size(); ++i) changes.emplace_back(Removed<Move>{arrivals[i]->id});
}

}  // namespace

Result<std::vector<Change>> departure_changes(Move move, const Contents& now) {
  const std::shared_ptr<const Program> program = now.programs.find(move.program.id);
  if (!program)
    return Error(
        ErrorCode::not_found,
        fmt::format("pipeline '{}' not found. Hint: `varpulis pipelines` lists the pipelines", move.program.id));
  move.tenant = program->tenant;
  move.program = *program;
  move.program.source.clear();
  move.state = MoveState::leaving;
  move.generation = 1;
  std::vector<Change> changes;
  for (const std::shared_ptr<const Move>& each : now.moves.of(move.tenant)) {
    if (each->program.id != program->id) continue;
    if (each->state == MoveState::leaving)
      return Error(ErrorCode::already_exists,
                   fmt::format("pipeline {} is already moving to {}. Hint: wait, or cancel that move with `varpulis "
                               "moves --remove`",
                               program->name, each->target));
    move.generation = std::max(move.generation, each->generation + 1);
    if (each->state == MoveState::called_off) changes.emplace_back(Removed<Move>{each->id});
  }
  // Of the attempts whose targets have yet to hear that they were called off, the oldest are given up.
  changes.resize(changes.size() - std::min(changes.size(), moves_kept - 1));
  changes.emplace_back(std::make_shared<const Move>(std::move(move)));
  return changes;
}

Result<std::vector<Change>> arrival_changes(Move move, const std::vector<Version>& versions, const Contents& now) {
  const std::string id = move.program.id;
  for (const std::shared_ptr<const Move>& each : now.moves.beginning_with({})) {
    if (each->program.id != id || !each->has_state()) continue;
    return Error(ErrorCode::already_exists, fmt::format("this server still holds state of pipeline '{}' from another "
                                                        "move. Hint: check `varpulis moves`, and retry when that "
                                                        "move is finished or removed",
                                                        id));
  }
  move.tenant = move.program.tenant;
  move.state = MoveState::arriving;
  std::vector<Change> changes{std::make_shared<const Move>(std::move(move)), NextProgram{now.next_program + 1}};
  std::uint64_t number = 0;
  for (Version version : versions) {
    if (version.number <= std::exchange(number, version.number) || number >= INT64_MAX / 2)
      return Error(ErrorCode::invalid_argument,
                   "the version history of the incoming pipeline is corrupt: versions are out of order. Hint: start "
                   "the move again, with both servers on the same release");
    version.program = id;
    changes.emplace_back(std::make_shared<const Version>(std::move(version)));
  }
  return changes;
}

Result<std::vector<Change>> move_changes(const ChangeMove& command, const Contents& now) {
  VARPULIS_TRY(Move move, move_in_state(command.id, command.from, now));
  const auto is = [&command](MoveState from, MoveState to) { return command.from == from && command.to == to; };
  std::vector<Change> changes;
  if (is(MoveState::leaving, MoveState::moved)) {
    const std::shared_ptr<const Program> program = now.programs.find(move.program.id);
    if (!program)
      return Error(ErrorCode::not_found, fmt::format("pipeline {} was removed during the move. Hint: run `varpulis "
                                                     "pipelines`, and deploy it again if it is still needed",
                                                     move.program.name));
    move.program = *program;
    // In a cluster, a new generation makes the worker drop the suspended pipeline instead of resuming it.
    if (const auto placed = now.placements.find(placement_id(program->id, program->number));
        placed && !placed->machine.empty()) {
      const Place again{.id = placed->id, .generation = placed->generation, .machine = placed->machine};
      VARPULIS_TRY(changes, placement_changes(again, now));
    }
    changes.emplace_back(Removed<Program>{program->id});
  } else if (is(MoveState::confirmed, MoveState::released)) {
    changes.emplace_back(ForgottenVersions{.program = move.program.id});
  } else if (is(MoveState::arriving, MoveState::arrived)) {
    changes.emplace_back(std::make_shared<const Program>(move.program));
    forget_earlier_moves(move, now, changes);
    if (move.program.partitioning.has_stateful_tasks && !is_task(move.program.id) &&
        tasks_in(now.programs, move.program.id).size() != move.program.partitioning.stateful_tasks())
      return Error(ErrorCode::invalid_data,
                   fmt::format("the backup lacks the state of some partitions of {}. Hint: use another backup",
                               move.program.name));
  } else if (is(MoveState::moved, MoveState::called_off) || is(MoveState::confirmed, MoveState::called_off)) {
    changes.emplace_back(std::make_shared<const Program>(move.program));
  } else if (!is(MoveState::leaving, MoveState::called_off) && !is(MoveState::moved, MoveState::confirmed)) {
    return Error(ErrorCode::invalid_argument,
                 fmt::format("the move of pipeline {} cannot change from `{}` to `{}`, so it was left unchanged. Hint: "
                             "`varpulis moves` shows which server has the pipeline; repeat the move if it is still on "
                             "the source, and report this as a bug",
                             move.program.name, name(command.from), name(command.to)));
  }
  move.state = command.to;
  if (!move.has_state()) move.program.source.clear();
  changes.emplace_back(std::make_shared<const Move>(std::move(move)));
  return changes;
}

Result<std::vector<Change>> move_changes(const RemoveMove& command, const Contents& now) {
  VARPULIS_TRY(const Move move, move_in_state(command.id, command.from, now));
  std::vector<Change> changes;
  remove_move(move, changes);
  if (move.state == MoveState::arriving) remove_tasks(move.program, now, changes);
  return changes;
}

void remove_move(const Move& move, std::vector<Change>& changes) {
  if (move.has_state()) changes.emplace_back(ForgottenVersions{.program = move.program.id});
  changes.emplace_back(Removed<Move>{move.id});
}

}  // namespace varpulis::tenancy
