#include "server/moves/arrival.h"

namespace varpulis::server {

Result<std::unique_ptr<Arrival>> Arrival::begin(const MoveParts& parts, Turns::Turn turn, tenancy::AddArrival command,
                                                hosting::StateImport::Purpose purpose, std::string affinity) {
  const std::string id = command.move.id;
  VARPULIS_CHECK(parts.directory.apply_and_wait(std::move(command)));
  const MoveParts::MovePtr move = parts.directory.move(id);
  if (!move)
    return Error(ErrorCode::not_found,
                 "the tenant was removed while the request was in progress. Hint: ask an administrator whether the "
                 "removal was intended");
  auto arrival = std::make_unique<Arrival>(parts, std::move(turn), move);
  hosting::Assignment program = Programs::assignment_of(move->program);
  program.affinity = std::move(affinity);
  auto state = parts.worker.import_state(std::move(program), purpose);
  if (!state) {
    static_cast<void>(arrival->discard());
    return state.error();
  }
  arrival->state_ = std::move(*state);
  return arrival;
}

Result<void> Arrival::accept() {
  const std::string& id = move_->program.id;
  // Clients find the pipeline a moment before it runs. Where events are forwarded, they wait at the other server.
  const bool holds = !parts_.detours.has(id);
  if (holds) parts_.detours.hold(id);
  const Result<MoveParts::MovePtr> written = parts_.change(*move_, tenancy::Move::State::arrived);
  if (written) {
    if (state_) state_->take_over();
    state_.reset();
    parts_.programs.start_stored(id, turn_);
  }
  if (written || holds) parts_.detours.end(id);
  return written ? Result<void>() : written.error();
}

Result<void> Arrival::discard() {
  state_.reset();
  VARPULIS_CHECK(parts_.remove_state(*move_));
  return parts_.directory.apply_and_wait(tenancy::RemoveMove{.id = move_->id, .from = move_->state});
}

}  // namespace varpulis::server
