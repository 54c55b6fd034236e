#include "server/moves/departures.h"

#include "cluster/routes/member_routes.h"
#include "tenancy/contents.h"

namespace varpulis::server {
namespace {

using MoveState = tenancy::Move::State;

constexpr std::int64_t settle_first = 100 * ns_per_ms, settle_last = 5 * ns_per_s, report_time = 10 * ns_per_minute;

}  // namespace

Departures::Departures(const MoveParts& parts) : parts_(parts) {
  for (const MovePtr& move : parts.directory.moves({})) {
    if (!move->has_left() || parts.directory.program(move->program.id)) continue;
    if (move->state != MoveState::moved) {
      parts.detours.forward(move);
      continue;
    }
    parts.detours.hold(move->program.id);
    parts.programs.tell(
        fmt::format("pipeline {} has moved to {}, but will not run until that server has been notified. Hint: check "
                    "`varpulis moves`",
                    move->program.name, move->target));
  }
}

Result<std::string> Departures::begin(const tenancy::Program& program, Request request) {
  VARPULIS_TRY(request.target, Peer::address_of(request.target));
  VARPULIS_TRY(request.source, Peer::address_of(request.source));
  VARPULIS_TRY(const Turns::Turn turn, parts_.turn_of(program, ns_per_s));
  const Programs::ProgramPtr now = parts_.directory.program(program.id);
  if (!now)
    return Error(ErrorCode::not_found, fmt::format("pipeline {} is no longer on this server. Hint: check `varpulis "
                                                   "moves` for its new server, and repeat the request there",
                                                   program.name));
  if (now->partitioning.has_stateful_tasks)
    return Error(
        ErrorCode::invalid_argument,
        fmt::format("cannot move {}: its tasks {}. Hint: pause it, then use `varpulis backup` and `varpulis restore`",
                    now->name,
                    now->partitioning.is_independent ? "are independent" : "read their own input partitions"));
  if (!cluster::routes_of_member(parts_.directory, now->tenant, now->id).empty())
    return Error(ErrorCode::invalid_argument,
                 fmt::format("cannot move {}: the pipeline has routes within its group. Hint: transfer the whole group "
                             "with `varpulis backup` and `varpulis restore`",
                             now->name));
  const Compiler::Compiled compiled = parts_.compiler.compile(now->tenant, now->name, now->source);
  if (!compiled.files.empty())
    return Error(ErrorCode::invalid_argument, fmt::format("cannot move {}: the pipeline uses local files ({}). Hint: "
                                                          "use `varpulis backup` and `varpulis restore` to transfer a "
                                                          "pipeline with its files",
                                                          now->name, fmt::join(compiled.files, ", ")));
  if (!compiled.plan) return Error(ErrorCode::invalid_data, compiled.mistakes.message);

  const auto run = std::make_shared<Run>();
  for (const std::string& connector : parts_.compiler.sources_without_backlog(*compiled.plan)) {
    run->notes.push_back(
        fmt::format("source {} does not retain messages for disconnected consumers, so messages sent during the "
                    "handover are missed",
                    connector));
  }
  const std::string ticket = parts_.random_secret(), id = tenancy::hash_of(ticket);
  run->is_under_way = true;
  {
    // First, or look_after() takes the move for one that a crash has left.
    const MutexLock lock(mutex_);
    runs_[id] = run;
  }
  const Result<void> written = parts_.directory.apply_and_wait(tenancy::AddDeparture{{.id = id,
                                                                                      .tenant = now->tenant,
                                                                                      .created_at = parts_.clock.date(),
                                                                                      .target = request.target,
                                                                                      .ticket = ticket,
                                                                                      .is_trusted = request.is_trusted,
                                                                                      .program = *now}});
  const MovePtr move = parts_.directory.move(id);
  const MutexLock lock(mutex_);
  if (!move) {
    runs_.erase(id);
    return written ? Error(ErrorCode::not_found,
                           "the tenant was removed while the request was in progress. Hint: ask an administrator "
                           "whether the removal was intended")
                   : written.error();
  }
  run->move = move;
  moving_.add(move->tenant, [this, run, move, turn, request = std::move(request)] { carry_out(run, move, request); });
  return id;
}

void Departures::carry_out(const std::shared_ptr<Run>& run, const MovePtr& move, const Request& request) {
  Departure departure(parts_, move, run->progress);
  const Result<void> done = departure.carry_out(request);
  const MovePtr now = parts_.directory.move(move->id);
  if (done) {
    parts_.programs.note(move->program, fmt::format("has moved to {}, generation {}; events waited for {} ms",
                                                    move->target, move->generation, run->progress.pause / ns_per_ms));
  } else {
    const std::string_view what =
        now && now->has_left() ? "has moved to {}, which has not confirmed it yet: {}" : "failed to move to {}: {}";
    parts_.programs.note(move->program, fmt::format(fmt::runtime(what), move->target, done.error().message()),
                         telemetry::LogLevel::warn);
  }
  const MutexLock lock(mutex_);
  if (now) run->move = now;
  std::ranges::copy(departure.notes(), std::back_inserter(run->notes));
  if (!done) run->trouble = done.error().message();
  run->is_under_way = false;
  run->settles_at = parts_.clock.now() + (done ? ns_per_s : 0);
}

std::optional<Departures::Report> Departures::report(const std::string& id) const {
  const MutexLock lock(mutex_);
  Report found{.move = parts_.directory.move(id)};
  if (const auto known = runs_.find(id); known != runs_.end()) {
    const Run& run = *known->second;
    if (!found.move) found.move = run.move;
    found.is_under_way = run.is_under_way;
    found.bytes = run.progress.bytes;
    if (run.progress.pause >= 0) found.pause = run.progress.pause;
    found.trouble = run.trouble;
    found.notes = run.notes;
  }
  return found.move ? std::optional(std::move(found)) : std::nullopt;
}

void Departures::look_after() {
  const std::int64_t now = parts_.clock.now();
  const MutexLock lock(mutex_);
  std::erase_if(runs_, [now](const auto& each) {
    const Run& run = *each.second;
    return !run.is_under_way && !run.is_settling && now - run.settles_at > report_time;
  });
  for (const MovePtr& move : parts_.directory.moves({})) {
    if (move->state >= MoveState::released) continue;
    std::shared_ptr<Run>& run = runs_[move->id];
    if (!run) run = std::make_shared<Run>();
    if (run->is_under_way || run->is_settling || now < run->settles_at) continue;
    run->move = move;
    run->is_settling = true;
    hosting::WorkQueue& queue = move->state == MoveState::moved ? settling_ : tidying_;
    queue.add(move->tenant, [this, own = run, move] { note_settled(*own, *move, settle(move)); });
  }
}

void Departures::note_settled(Run& run, const tenancy::Move& before, const Result<void>& result) {
  const MovePtr now = parts_.directory.move(before.id);
  const bool has_come_further = now && now->state != before.state;
  const MutexLock lock(mutex_);
  if (now) run.move = now;
  // Of a move that was called off it is more use to know why.
  if (before.has_left() || run.trouble.empty()) run.trouble = result ? std::string() : result.error().message();
  run.interval = has_come_further ? 0 : std::clamp(2 * run.interval, settle_first, settle_last);
  run.settles_at = parts_.clock.now() + run.interval;
  run.is_settling = false;
}

Result<void> Departures::settle(MovePtr move) {
  if (parts_.network.ends_soon || parts_.directory.move(move->id) != move) return {};
  if (move->state == MoveState::leaving) {
    VARPULIS_TRY(move, parts_.change(*move, MoveState::called_off));
    parts_.programs.note(move->program, fmt::format("failed to move to {}: the server stopped during the move. Hint: "
                                                    "the pipeline remains here; run `varpulis move` again",
                                                    move->target));
  }
  VARPULIS_TRY(const std::unique_ptr<Peer> peer, Peer::open(parts_.network, *move));
  // Only the address of a cluster changes, with its leader. A single server keeps the one given by --from.
  bool is_cluster = false;
  parts_.directory.read([&](const tenancy::Contents& contents) { is_cluster = !contents.machines.of({}).empty(); });
  const Result<bool> is_settled = Departure::tell(*peer, *move, is_cluster ? parts_.own_url : std::string());
  if (move->state == MoveState::called_off) {
    // A target that never heard of the move has nothing to drop. One that is silent for a day is given up.
    const bool is_over = is_settled || is_settled.error().code() == ErrorCode::not_found ||
                         parts_.clock.date() - move->created_at > 24 * ns_per_hour;
    if (!is_over) return is_settled.error();
    return parts_.directory.apply_and_wait(tenancy::RemoveMove{.id = move->id, .from = move->state});
  }
  if (!is_settled) return is_settled.error();
  VARPULIS_TRY(const Turns::Turn turn, parts_.turn_of(move->program, 0));
  if (move->state == MoveState::moved) {
    VARPULIS_TRY(move, parts_.change(*move, MoveState::confirmed));
    parts_.detours.forward(move);
    parts_.programs.note(move->program, fmt::format("has moved to {}, generation {}", move->target, move->generation));
  }
  return *is_settled && parts_.directory.move(move->id) == move ? release(move) : Result<void>();
}

Result<void> Departures::release(MovePtr move) {
  if (move->state == MoveState::moved) {
    VARPULIS_TRY(move, parts_.change(*move, MoveState::confirmed));
    parts_.detours.forward(move);
  }
  VARPULIS_CHECK(parts_.remove_state(*move));
  VARPULIS_CHECK(parts_.change(*move, MoveState::released));
  return {};
}

Result<void> Departures::take_back(const tenancy::Move& move) {
  const tenancy::Program& program = move.program;
  if (!move.has_left() || !move.has_state()) {
    return Error(ErrorCode::invalid_argument,
                 fmt::format("cannot reclaim {}: this server has no copy of its state. Hint: run `varpulis move` "
                             "against the server that has the pipeline, "
                             "or use `varpulis restore`",
                             program.name));
  }
  VARPULIS_TRY(const Turns::Turn turn, parts_.turn_of(program, ns_per_s));
  if (const MovePtr now = parts_.directory.move(move.id); !now || now->state != move.state)
    return Error(ErrorCode::unavailable,
                 "the state of the move changed during the request. Hint: check `varpulis moves` before you retry");
  // The target may have sent rows under the numbers that come next.
  VARPULIS_CHECK(parts_.worker.renew_row_numbers(program.id));
  VARPULIS_CHECK(parts_.change(move, MoveState::called_off));
  parts_.programs.note(program, fmt::format("was reclaimed from {}", move.target), telemetry::LogLevel::warn);
  parts_.programs.start_stored(program.id, turn);
  parts_.detours.end(program.id);
  return {};
}

Result<void> Departures::forget(const tenancy::Move& move) {
  if (move.state == MoveState::leaving) {
    const MutexLock lock(mutex_);
    if (const auto known = runs_.find(move.id); known != runs_.end()) known->second->progress.is_cancelled = true;
    return {};
  }
  if (move.state == MoveState::moved) {
    return Error(ErrorCode::invalid_argument,
                 fmt::format("{} has not confirmed the move of {}, so removing the move would leave the pipeline "
                             "running nowhere. Hint: wait for "
                             "the target, or use `varpulis moves --reclaim` if it is permanently down",
                             move.target, move.program.name));
  }
  if (!move.has_left()) return parts_.directory.apply_and_wait(tenancy::RemoveMove{.id = move.id, .from = move.state});
  VARPULIS_TRY(const Turns::Turn turn, parts_.turn_of(move.program, ns_per_s));
  const MovePtr now = parts_.directory.move(move.id);
  if (!now || !now->has_left())
    return Error(ErrorCode::unavailable,
                 "the state of the move changed during the request. Hint: check `varpulis "
                 "moves` before you retry");
  if (now->has_state()) VARPULIS_CHECK(parts_.remove_state(*now));
  VARPULIS_CHECK(parts_.directory.apply_and_wait(tenancy::RemoveMove{.id = now->id, .from = now->state}));
  parts_.detours.end(move.program.id);
  return {};
}

}  // namespace varpulis::server
