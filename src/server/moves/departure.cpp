#include "server/moves/departure.h"

#include "base/hinted_message.h"
#include "base/json_writer.h"
#include "journal/frames.h"
#include "server/awaited.h"
#include "server/body.h"
#include "server/route.h"
#include "transfer/migration.h"

namespace varpulis::server {
namespace {

Result<bool> truth_in(const std::string& answer, std::string_view name) {
  const Result<Body> body = Body::parse(answer);
  const Result<std::optional<bool>> truth = body ? body->truth_if_given(name) : body.error();
  if (truth && *truth) return **truth;
  return Error(ErrorCode::io, "the target did not respond like a Varpulis server. Hint: check the URL in --to");
}

/// The import of another server. Its other end is Arrivals::receive().
class HttpImport final : public hosting::StateImport {
 public:
  HttpImport(Peer& peer, std::atomic<std::uint64_t>& sent_bytes) : peer_(peer), sent_bytes_(sent_bytes) {}

  Result<void> add(hosting::PieceKind kind, std::string_view bytes) override {
    VARPULIS_CHECK(frames_.append(unsent_, {.kind = static_cast<std::uint8_t>(kind), .bytes = bytes}));
    std::string_view rest = unsent_;
    for (; rest.size() > Route::small_body; rest.remove_prefix(Route::small_body))
      VARPULIS_CHECK(send(rest.substr(0, Route::small_body), false));
    unsent_.erase(0, unsent_.size() - rest.size());
    return {};
  }

  /// The other server chooses the timeout.
  Result<Progress> wait(std::int64_t /*time*/) override {
    VARPULIS_TRY(const std::string answer, send(std::exchange(unsent_, {}), true));
    VARPULIS_TRY(const bool has_caught_up, truth_in(answer, "caught_up"));
    if (!has_caught_up) return Progress::behind;
    VARPULIS_TRY(const bool is_complete, truth_in(answer, "complete"));
    return is_complete ? Progress::complete : Progress::caught_up;
  }

 private:
  [[nodiscard]] Result<std::string> send(std::string_view bytes, bool waits) {
    const std::uint64_t offset = sent_bytes_.fetch_add(bytes.size());
    return peer_.ask(fmt::format("{}/state?offset={}&wait={}", arrivals_path, offset, waits), bytes);
  }

  Peer& peer_;
  std::atomic<std::uint64_t>& sent_bytes_;
  journal::FrameWriter frames_;
  std::string unsent_;
};

}  // namespace

Result<void> Departure::carry_out(const Request& request) {
  Result<void> done = offer(request);
  if (done) done = migrate();
  else static_cast<void>(call_off());
  if (done) return confirm();
  state_.reset();
  if (!held_since_) return done;
  parts_.detours.end(program_.id);
  progress_.pause = parts_.clock.now() - *held_since_;
  return done;
}

Result<void> Departure::offer(const Request& request) {
  const Programs::ProgramPtr program = parts_.directory.program(move_->program.id);
  if (!program)
    return Error(ErrorCode::not_found, fmt::format("pipeline {} was removed during the move. Hint: run `varpulis "
                                                   "pipelines`, and deploy it again if it is still needed",
                                                   move_->program.name));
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
    notes_.push_back(fmt::format("{} reports: {}", move_->target, *notes));
  VARPULIS_TRY(peer_, Peer::open(parts_.network, *move_));
  if (truth_in(answer, "takes_alerts").ok()) alerts_.emplace(parts_, *peer_, *program);
  else
    notes_.push_back(
        fmt::format("{} runs an earlier build, so stored alerts and silences are not moved", move_->target));
  VARPULIS_CHECK(send_alerts(false));
  VARPULIS_TRY(state_, parts_.worker.export_state(program_, hosting::StateExport::Purpose::move));
  return {};
}

Result<void> Departure::check_wanted() const {
  if (progress_.is_cancelled)
    return Error(ErrorCode::cancelled,
                 "the move was canceled. Hint: the pipeline stays on this server; `varpulis move` starts a new move");
  return parts_.network.ends_soon
             ? Error(ErrorCode::unavailable, "the server is shutting down. Hint: retry after it has restarted")
             : Result<void>();
}

Result<void> Departure::send_alerts(bool is_final) {
  return alerts_ ? alerts_->send(is_final, [this] { return check_wanted(); }) : Result<void>();
}

Result<void> Departure::migrate() {
  transfer::Migration migration;
  migration.target_name = move_->target;
  migration.now = [this] { return parts_.clock.now(); };
  migration.check = [this] { return check_wanted(); };
  migration.hold_input = [this] { return hold_input(); };
  migration.commit = [this]() -> Result<void> {
    VARPULIS_CHECK(send_alerts(true));
    VARPULIS_TRY(move_, parts_.change(*move_, tenancy::Move::State::moved));
    return {};
  };
  migration.abort = [this] { return call_off(); };
  migration.resume_failed = [this](const Error& cause) {
    parts_.programs.tell(add_to_hint(
        fmt::format("pipeline {} remains on this server but failed to resume: {}", program_.name, cause.message()),
        "retry with `varpulis resume`"));
  };
  HttpImport target(*peer_, progress_.bytes);
  return transfer::migrate(*state_, target, migration);
}

Result<void> Departure::hold_input() {
  VARPULIS_CHECK(send_alerts(false));  // leaves little to send while events wait
  // Requests that this server forwarded while the pipeline was elsewhere may be on their way back.
  while (parts_.detours.has(program_.id)) {
    if (!parts_.pause(ns_per_ms))
      return Error(ErrorCode::unavailable, "the server is shutting down. Hint: retry after it has restarted");
  }
  held_since_ = parts_.clock.now();
  parts_.detours.hold(program_.id);
  return {};
}

Result<bool> Departure::tell(Peer& peer, const tenancy::Move& move, std::string_view own_url) {
  JsonObject decision;
  decision.set("moved", move.has_left()).set("generation", move.generation);
  if (!own_url.empty()) decision.set("source", own_url);
  VARPULIS_TRY(const std::string answer, peer.ask(fmt::format("{}/decision", arrivals_path), decision.text()));
  return truth_in(answer, "settled");
}

Result<void> Departure::confirm() {
  // One that has stopped still sends its rows. That of one that ran takes a while to free, for which events need not wait.
  const std::optional<hosting::Status> status = parts_.worker.status(program_.id);
  if (!status || !status->is_active()) end_here();
  const Result<bool> told = tell(*peer_, *move_, {});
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

Result<void> Departure::call_off() {
  // The pipeline goes on only by this change: a write of `moved` that has failed may be on the disk all the same.
  Result<MoveParts::MovePtr> written = parts_.change(*move_, tenancy::Move::State::called_off);
  while (!written && written.error().code() != ErrorCode::not_found && parts_.pause(200 * ns_per_ms))
    written = parts_.change(*move_, tenancy::Move::State::called_off);
  return written ? Result<void>() : written.error();
}

}  // namespace varpulis::server
