#include "server/moves/arrivals.h"

#include "base/hinted_message.h"
#include "server/accounts.h"
#include "server/awaited.h"
#include "server/body.h"
#include "server/moves/alert_copy.h"

namespace varpulis::server {
namespace {

constexpr std::int64_t source_patience = ns_per_minute;

Error unknown_arrival() {
  return {ErrorCode::unavailable,
          "the target server discarded the partially received state or was restarted. Hint: retry the move"};
}

}  // namespace

Result<std::shared_ptr<const plan::Plan>> Arrivals::check(const tenancy::Program& program) const {
  if (tenancy::is_copy(program.id))
    return Error(ErrorCode::invalid_argument,
                 "global pipelines cannot be moved. Hint: deploy the program on the "
                 "target server");
  if (program.partitioning.has_stateful_tasks)
    return Error(ErrorCode::invalid_argument,
                 "pipelines with source or independent tasks cannot be moved. Hint: use `varpulis backup` and "
                 "`varpulis restore`");
  if (parts_.directory.program(program.id) || !parts_.directory.programs_named(program.tenant, program.name).empty())
    return Error(
        ErrorCode::already_exists,
        fmt::format("pipeline {} already exists on the target server. Hint: remove it there first", program.name));
  const Compiler::Compiled compiled = parts_.compiler.compile(program.tenant, program.name, program.source);
  if (!compiled.plan) return Error(ErrorCode::invalid_data, compiled.mistakes.message);
  if (!compiled.files.empty())
    return Error(ErrorCode::invalid_argument,
                 "pipelines that use local files cannot be moved. Hint: use `varpulis backup` and `varpulis restore`");
  VARPULIS_CHECK(Programs::check_fits(*compiled.plan, program.partitioning));
  VARPULIS_CHECK(parts_.programs.check_connectors(program.tenant, program.name, program.source));
  return compiled.plan;
}

Result<void> Arrivals::read_at_source(const tenancy::Move& move, tenancy::Move::State expected,
                                      std::string_view fallback) const {
  VARPULIS_TRY(const std::unique_ptr<Peer> source, Peer::open(parts_.network, move));
  const Result<std::string> answer = source->ask(decision_path, {});
  if (!answer) {
    tenancy::Move redirected = move;
    redirected.target = fallback;
    if (fallback != move.target && Peer::address_of(fallback) && read_at_source(redirected, expected)) return {};
    return Error(ErrorCode::unavailable, fmt::format("the target cannot verify the move with the source server at {}: "
                                                     "{}. Hint: use --from to specify a source URL that "
                                                     "the target can reach",
                                                     move.target, without_hint(answer.error().message())));
  }
  VARPULIS_TRY(const Body body, Body::parse(*answer));
  VARPULIS_TRY(const std::string state, body.text("state"));
  if (state == name(expected) && body.json("generation") == std::to_string(move.generation)) return {};
  return Error(ErrorCode::unavailable,
               fmt::format("source server {} reports a different outcome for this move. Hint: check `varpulis moves` "
                           "there to see which server runs the pipeline, and retry only if the move was aborted",
                           move.target));
}

Result<std::vector<std::string>> Arrivals::take_offer(Offer offer, const std::string& tenant, bool is_trusted) {
  const TenantIds ids{.own_there = offer.own_tenant, .own_here = parts_.own_tenant};
  offer.program.tenant = offer.accounts.empty() ? tenant : ids.here(offer.program.tenant);
  VARPULIS_TRY(std::string source, Peer::address_of(offer.source));
  if (offer.ticket.size() != parts_.random_secret().size() ||
      offer.ticket.find_first_not_of("0123456789abcdef") != std::string::npos)
    return Error(ErrorCode::invalid_data, "malformed move ticket. Hint: start moves with `varpulis move`");
  const tenancy::Move move{.id = tenancy::hash_of(offer.ticket),
                           .tenant = offer.program.tenant,
                           .created_at = parts_.clock.date(),
                           .generation = offer.generation,
                           .target = std::move(source),
                           .ticket = offer.ticket,
                           .is_trusted = is_trusted,
                           .program = offer.program};
  VARPULIS_TRY(const std::shared_ptr<const plan::Plan> plan, check(offer.program));
  // Now, while the pipeline still runs there.
  VARPULIS_CHECK(read_at_source(move, tenancy::Move::State::leaving));
  std::vector<std::string> notes;
  for (tenancy::Account& account : offer.accounts) {
    account = ids.here(std::move(account));
    std::ranges::move(clashes_of(account, parts_.directory), std::back_inserter(notes));
    VARPULIS_CHECK(parts_.directory.apply_and_wait(tenancy::AddAccount{std::move(account)}));
  }
  VARPULIS_CHECK(parts_.programs.check_quota(move.tenant, *plan));
  // An earlier attempt that the source has not called off yet has the turn.
  for (const MoveParts::MovePtr& earlier : parts_.directory.moves(offer.program.tenant)) {
    if (earlier->program.id == offer.program.id && earlier->state == tenancy::Move::State::arriving &&
        earlier->generation < offer.generation)
      VARPULIS_CHECK(decide(earlier->id, false, earlier->generation));
  }
  VARPULIS_TRY(Turns::Turn turn, parts_.turn_of(offer.program));
  VARPULIS_CHECK(make_room(offer, turn));
  tenancy::AddArrival command{.move = move, .versions = std::move(offer.versions)};
  const auto session = std::make_shared<Session>();
  {
    const MutexLock lock(session->mutex);
    VARPULIS_TRY(session->arrival,
                 Arrival::begin(parts_, std::move(turn), std::move(command), hosting::StateImport::Purpose::move));
  }
  session->heard_at = parts_.clock.now();
  const MutexLock lock(mutex_);
  sessions_[move.id] = session;
  return notes;
}

/// The pipeline comes back before this server has dropped its copy.
Result<void> Arrivals::make_room(const Offer& offer, const Turns::Turn& /*turn*/) {
  for (const MoveParts::MovePtr& each : parts_.directory.moves({})) {
    if (each->program.id != offer.program.id || !each->has_left()) continue;
    if (each->tenant != offer.program.tenant)
      return Error(ErrorCode::already_exists,
                   "another tenant on the target server still forwards events for this pipeline id. Hint: end the "
                   "forwarding there with `varpulis "
                   "moves --remove`");
    if (each->has_state() && each->generation < offer.generation) VARPULIS_CHECK(departures_.release(each));
  }
  return {};
}

Result<std::shared_ptr<Arrivals::Session>> Arrivals::session_of(const std::string& id) {
  const MutexLock lock(mutex_);
  if (const auto found = sessions_.find(id); found != sessions_.end()) return found->second;
  return unknown_arrival();
}

Result<void> Arrivals::receive_alerts(const std::string& id, std::string_view bytes) {
  VARPULIS_TRY(const std::shared_ptr<Session> session, session_of(id));
  const MutexLock lock(session->mutex);
  if (!session->arrival) return unknown_arrival();
  session->heard_at = parts_.clock.now();
  return import_moved_alerts(parts_, session->arrival->move(), bytes);
}

Result<hosting::StateImport::Progress> Arrivals::receive(const std::string& id, std::uint64_t offset,
                                                         std::string_view bytes, bool waits) {
  using Progress = hosting::StateImport::Progress;
  VARPULIS_TRY(const std::shared_ptr<Session> session, session_of(id));
  const MutexLock lock(session->mutex);
  if (!session->arrival) return unknown_arrival();
  session->heard_at = parts_.clock.now();
  hosting::StateImport& state = session->arrival->state();
  if (offset == session->received) {
    session->received += bytes.size();
    session->frames.add(bytes);
  } else if (offset + bytes.size() != session->received) {  // else it is the last request once more
    return Error(
        ErrorCode::invalid_argument,
        fmt::format("wrong `offset` in the state transfer: expected {}, got {}. Hint: resend from the expected offset",
                    session->received, offset));
  }
  for (;;) {
    VARPULIS_TRY(const std::optional<journal::Frame> frame, session->frames.next());
    if (!frame) break;
    VARPULIS_CHECK(state.add(static_cast<hosting::PieceKind>(frame->kind), frame->bytes));
  }
  if (!waits) return Progress::behind;
  VARPULIS_TRY(const Progress progress, state.wait(ns_per_s));
  session->may_have_moved = progress == Progress::complete;
  return progress;
}

Result<std::unique_ptr<Arrival>> Arrivals::take_arrival(const MoveParts::MovePtr& move) {
  MutexLock all(mutex_);
  const auto found = sessions_.extract(move->id);
  all.unlock();
  if (const std::shared_ptr<Session> session = found ? found.mapped() : nullptr) {
    const MutexLock lock(session->mutex);
    if (session->arrival) return std::move(session->arrival);
  }
  VARPULIS_TRY(Turns::Turn turn, parts_.turn_of(move->program));
  if (parts_.directory.move(move->id) != move)
    return Error(ErrorCode::unavailable,
                 "the state of the move changed during the request. Hint: "
                 "check `varpulis moves` before you retry");
  return std::make_unique<Arrival>(parts_, std::move(turn), move);
}

Result<bool> Arrivals::decide(const std::string& id, bool has_moved, std::uint64_t generation,
                              std::string_view source) {
  const MoveParts::MovePtr move = parts_.directory.move(id);
  if (!move) return has_moved ? Result<bool>(unknown_arrival()) : true;
  if (generation != move->generation)
    return Error(ErrorCode::invalid_argument,
                 fmt::format("wrong `generation` for this move: expected {}, got {}. Hint: start the move again",
                             move->generation, generation));
  if (move->state == tenancy::Move::State::arrived) {
    if (has_moved) return has_own_checkpoint(*move);
    pause_taken_back(*move);
    VARPULIS_CHECK(forget(id));
    return true;
  }
  // What the source has sent may have been on its way for long, and the pipeline taken back since.
  if (has_moved) VARPULIS_CHECK(read_at_source(*move, tenancy::Move::State::moved, source));
  VARPULIS_TRY(const std::unique_ptr<Arrival> arrival, take_arrival(move));
  VARPULIS_CHECK(has_moved ? arrival->accept() : arrival->discard());
  if (has_moved) parts_.programs.note(move->program, fmt::format("has moved here, generation {}", move->generation));
  return !has_moved;
}

bool Arrivals::has_own_checkpoint(const tenancy::Move& move) const {
  const Programs::ProgramPtr program = parts_.directory.program(move.program.id);
  if (!program || program->is_stopped) return true;
  const std::optional<hosting::Status> status = parts_.worker.status(program->id);
  if (!status || status->state != hosting::Status::State::running) return false;
  const auto numbers = awaited<Result<hosting::Numbers>>(
      [&](const auto& done) { parts_.worker.call(hosting::NumbersCall{program->id}, done); });
  return numbers && (numbers->checkpoint_age == 0 || numbers->measured.checkpoints.count() > 0);
}

/// Its source took this server for lost, and runs the pipeline itself.
void Arrivals::pause_taken_back(const tenancy::Move& move) {
  const Programs::ProgramPtr program = parts_.directory.program(move.program.id);
  if (!program || program->number != move.program.number) return;
  const auto paused = awaited<Result<void>>([&](const auto& done) { parts_.programs.pause(program->id, done); });
  parts_.programs.tell(fmt::format(
      "pipeline {} was reclaimed by its source server and runs there; the local copy {}", program->name,
      paused
          ? "is paused. Hint: remove the local copy with `varpulis undeploy`"
          : fmt::format("cannot be paused: {}. Hint: remove the local copy with `varpulis undeploy`, or both will run",
                        without_hint(paused.error().message()))));
}

Result<void> Arrivals::forget(const std::string& id) {
  const MoveParts::MovePtr move = parts_.directory.move(id);
  if (!move) return {};
  if (!move->has_state()) return parts_.directory.apply_and_wait(tenancy::RemoveMove{.id = id, .from = move->state});
  VARPULIS_TRY(const std::unique_ptr<Arrival> arrival, take_arrival(move));
  return arrival->discard();
}

void Arrivals::look_after() {
  const std::int64_t now = parts_.clock.now();
  const MutexLock lock(mutex_);
  std::erase_if(sessions_, [&](const auto& each) {
    if (now - each.second->heard_at < source_patience) return false;
    work_.add([session = each.second] {
      const MutexLock own(session->mutex);
      // Where the source may have written `moved`, the state waits on the disk for its word. A failure leaves it, too.
      if (session->arrival && !session->may_have_moved) static_cast<void>(session->arrival->discard());
      session->arrival.reset();
    });
    return true;
  });
}

void Arrivals::close() {
  work_.drain();
  const MutexLock lock(mutex_);
  sessions_.clear();
}

}  // namespace varpulis::server
