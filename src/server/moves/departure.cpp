#include "server/moves/departure.h"

#include "server/awaited.h"
#include "server/body.h"
#include "server/route.h"

namespace varpulis::server {
namespace {

/// A round that takes no longer leaves so little that the pipeline may wait for it.
constexpr std::int64_t short_round = 25 * ns_per_ms;

Result<bool> truth_in(const std::string& answer, std::string_view name) {
  const Result<Body> body = Body::parse(answer);
  const Result<std::optional<bool>> truth = body ? body->truth_if_given(name) : body.error();
  if (truth && *truth) return **truth;
  return Error(ErrorCode::io, "what answers there is no server of Varpulis: check the address");
}

}  // namespace

Result<void> Departure::carry_out(const Request& request) {
  Result<void> done = offer(request);
  if (done) done = bring_up();
  if (done) done = hand_over();
  if (done) return confirm();
  call_off();
  return done;
}

Result<void> Departure::offer(const Request& request) {
  const Programs::ProgramPtr program = parts_.directory.program(move_->program.id);
  if (!program) return Error(ErrorCode::not_found, fmt::format("{} was removed meanwhile", move_->program.name));
  program_ = Programs::assignment_of(*program);
  Offer message{.release = parts_.release,
                .source = request.source,
                .ticket = move_->ticket,
                .generation = move_->generation,
                .program = *program,
                .versions = parts_.directory.versions(program->id)};
  if (!message.versions.empty()) message.versions.pop_back();
  if (request.with_account) {
    message.own_tenant = parts_.own_tenant;
    if (const std::string_view family = tenancy::family_of(program->tenant); family != program->tenant)
      message.accounts.push_back(parts_.directory.account(family));
    message.accounts.push_back(parts_.directory.account(program->tenant));
  }
  VARPULIS_TRY(const std::unique_ptr<Peer> with_key, Peer::open(parts_.network, *move_, request.key));
  VARPULIS_TRY(const std::string answer, with_key->ask(arrivals_path, message.bytes()));
  VARPULIS_CHECK(truth_in(answer, "accepted"));
  if (const Result<std::string> notes = Body::parse(answer)->text("notes"); notes && !notes->empty())
    notes_.push_back(fmt::format("{} says: {}", move_->target, *notes));
  VARPULIS_TRY(peer_, Peer::open(parts_.network, *move_));
  return {};
}

Result<void> Departure::bring_up() {
  VARPULIS_TRY(state_, parts_.worker.export_state(program_, hosting::StateExport::Purpose::move));
  VARPULIS_CHECK(send_pieces());
  // Each round sends what came during the one before. Where they get no shorter, more of them gain nothing.
  for (std::int64_t before = INT64_MAX;;) {
    const std::int64_t begun = parts_.clock.now();
    VARPULIS_CHECK(state_->catch_up());
    VARPULIS_CHECK(send_pieces());
    const std::int64_t took = parts_.clock.now() - begun;
    if (took <= short_round || took > before - before / 8) return {};
    before = took;
  }
}

Result<void> Departure::hand_over() {
  // Requests that this server forwarded while the pipeline was elsewhere may be on their way back.
  while (parts_.detours.has(program_.id)) {
    if (!parts_.pause(ns_per_ms)) return Error(ErrorCode::unavailable, "the server stops");
  }
  held_since_ = parts_.clock.now();
  parts_.detours.hold(program_.id);
  VARPULIS_CHECK(state_->hand_over());
  VARPULIS_TRY(const bool is_complete, send_pieces());
  if (!is_complete) return Error(ErrorCode::io, fmt::format("{} does not have all of the state", move_->target));
  VARPULIS_TRY(move_, parts_.change(*move_, tenancy::Move::State::moved));
  return {};
}

Result<bool> Departure::send_pieces() {
  std::string bytes;
  for (;;) {
    VARPULIS_TRY(const std::optional<hosting::Piece> piece, state_->next());
    if (!piece) break;
    VARPULIS_CHECK(frames_.append(bytes, {.kind = static_cast<std::uint8_t>(piece->kind), .bytes = piece->bytes}));
    std::string_view rest = bytes;
    for (; rest.size() > Route::small_body; rest.remove_prefix(Route::small_body))
      VARPULIS_CHECK(send(rest.substr(0, Route::small_body), false));
    bytes.erase(0, bytes.size() - rest.size());
  }
  for (;; bytes.clear()) {
    VARPULIS_TRY(const std::string answer, send(bytes, true));
    VARPULIS_TRY(const bool has_caught_up, truth_in(answer, "caught_up"));
    if (has_caught_up) return truth_in(answer, "complete");
    if (held_since_ && parts_.clock.now() - *held_since_ > Detours::hold_max)
      return Error(ErrorCode::unavailable, fmt::format("{} does not keep up with the pipeline", move_->target));
  }
}

Result<std::string> Departure::send(std::string_view bytes, bool waits) {
  if (progress_.is_cancelled) return Error(ErrorCode::cancelled, "it was cancelled");
  if (parts_.network.ends_soon) return Error(ErrorCode::unavailable, "the server stops");
  const std::uint64_t offset = progress_.bytes.fetch_add(bytes.size());
  return peer_->ask(fmt::format("{}/state?offset={}&wait={}", arrivals_path, offset, waits), bytes);
}

Result<bool> Departure::tell(Peer& peer, const tenancy::Move& move) {
  VARPULIS_TRY(const std::string answer,
               peer.ask(fmt::format("{}/decision", arrivals_path),
                        fmt::format(R"({{"moved": {}, "generation": {}}})", move.has_left(), move.generation)));
  return truth_in(answer, "settled");
}

Result<void> Departure::confirm() {
  // One that has stopped still sends its rows. That of one that ran takes a while to free, for which events need not wait.
  const std::optional<hosting::Status> status = parts_.worker.status(program_.id);
  if (!status || !status->is_active()) end_here();
  const Result<bool> told = tell(*peer_, *move_);
  if (told) parts_.detours.forward(move_);
  progress_.pause = parts_.clock.now() - *held_since_;
  end_here();
  if (!told) return told.error();
  VARPULIS_CHECK(parts_.change(*move_, tenancy::Move::State::confirmed));
  return {};
}

void Departure::end_here() {
  state_.reset();
  static_cast<void>(awaited<bool>([&](const auto& done) { parts_.worker.end(program_.id, [done] { done(true); }); }));
}

void Departure::call_off() {
  // The pipeline goes on only by this change: a write of `moved` that has failed may be on the disk all the same.
  Result<MoveParts::MovePtr> written = parts_.change(*move_, tenancy::Move::State::called_off);
  while (!written && written.error().code() != ErrorCode::not_found && parts_.pause(200 * ns_per_ms))
    written = parts_.change(*move_, tenancy::Move::State::called_off);
  if (const Result<void> goes_on = written && state_ ? state_->call_back() : Result<void>(); !goes_on) {
    parts_.programs.tell(fmt::format("{} stays here and does not go on: {}; `varpulis resume` tries again",
                                     program_.name, goes_on.error().message()));
  }
  state_.reset();
  if (!held_since_) return;
  parts_.detours.end(program_.id);
  progress_.pause = parts_.clock.now() - *held_since_;
}

}  // namespace varpulis::server
