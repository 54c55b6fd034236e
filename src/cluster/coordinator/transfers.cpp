#include "cluster/coordinator/transfers.h"

#include "cluster/storage/takeover.h"
#include "cluster/worker/move.h"
#include "data/fingerprint.h"
#include "hosting/transfer.h"
#include "transfer/migration.h"

namespace varpulis::cluster {
namespace {

constexpr std::int64_t owner_timeout = 20 * ns_per_s, owner_poll_interval = 2 * ns_per_ms;

Error owner_unavailable(const std::optional<Located>& located) {
  if (!located) return {ErrorCode::unavailable, "the pipeline is not placed on a worker. Hint: resume it, then retry"};
  return {ErrorCode::unavailable,
          fmt::format("worker '{}' is unreachable or not ready to transfer the pipeline. Hint: check `varpulis cluster "
                      "status`, then retry",
                      located->placement.record->machine)};
}

}  // namespace

/// Pulls from the owner, or serves pieces that were read beforehand.
class Transfers::Export final : public hosting::StateExport {
 public:
  Export(Transfers& transfers, const hosting::Assignment& program, bool stays_in_cluster = false)
      : transfers_(transfers),
        program_(program),
        placement_(tenancy::placement_id(program.id, program.number)),
        stays_in_cluster_(stays_in_cluster) {}
  ~Export() override {
    // A commit that failed may still have been written.
    if (!is_handed_over_ || !transfers_.coordinator_.locate(program_.id)) unmark();
  }

  [[nodiscard]] Result<void> begin_move() {
    Coordinator& coordinator = transfers_.coordinator_;
    VARPULIS_CHECK(transfers_.await_owner(placement_, [&](const Located& now) {
      const bool is_starting = now.placement.wish == Task::Wish::run &&
                               status_of(now.placement, now.owner()).state == hosting::Status::State::starting;
      if (!is_starting) try_mark();
      return mark_ != 0;
    }));
    VARPULIS_TRY(const Located owner, transfers_.await_owner(placement_));
    if (owner.placement.record->is_replicated && !owner.placement.runs())
      return read_stopped(owner.placement.record->journal_stream);
    pull_.emplace(coordinator.scheduler(),
                  PullCall{.program = program_.id, .move = mark_, .version = data::fingerprint(program_.source)},
                  [this, owner](const PullCall& call) { return transfers_.ask(owner, call); });
    return {};
  }

  Result<std::optional<hosting::Piece>> next() override { return pull_ ? pull_->next() : take_first(pieces_); }
  Result<void> catch_up() override { return pull_ ? pull_->catch_up() : Result<void>(); }
  Result<void> hand_over() override {
    // Events that the leader has queued would not be forwarded.
    VARPULIS_CHECK(transfers_.await_owner(placement_, [this](const Located& /*now*/) {
      return stays_in_cluster_ || !transfers_.deliveries_.has_events(program_.id);
    }));
    is_handed_over_ = true;
    return pull_ ? pull_->hand_over() : Result<void>();
  }
  Result<void> call_back() override {
    unmark();
    return {};
  }

 private:
  /// The claim stops a former owner that is cut off from the leader and still appends.
  [[nodiscard]] Result<void> read_stopped(std::uint32_t stream) {
    VARPULIS_TRY(const StoredState state, transfers_.stored(placement_, stream));
    VARPULIS_TRY(const Located fenced, transfers_.fence(placement_));
    const OwnerRecord owner{.generation = fenced.placement.record->generation - 1, .process = "export"};
    VARPULIS_CHECK(Takeover(state.storage, state.name, owner, state.is_wanted).claim());
    VARPULIS_TRY(pieces_, read_state(state, program_.id));
    return {};
  }

  /// Not during a move within the cluster, whose source would resume although its target may have taken over.
  void try_mark() {
    Coordinator& coordinator = transfers_.coordinator_;
    coordinator.registry().read([&](const tenancy::Contents& contents) {
      const auto record = contents.placements.find(placement_);
      if (!record || !record->target.empty()) return;
      // Unlike the numbers of those moves, and unlike the previous mark.
      mark_ = static_cast<std::uint32_t>(coordinator.scheduler().date() / 1000) | 1U << 31U;
      coordinator.workloads().set_leaving(program_.id, mark_);
    });
    coordinator.wake();
  }

  void unmark() {
    if (std::exchange(mark_, 0) != 0) transfers_.coordinator_.workloads().set_leaving(program_.id, 0);
    transfers_.coordinator_.wake();
  }

  Transfers& transfers_;
  const hosting::Assignment program_;
  const std::string placement_;
  const bool stays_in_cluster_;
  std::uint32_t mark_ = 0;
  bool is_handed_over_ = false;
  std::optional<Pull> pull_;
  std::deque<hosting::Piece> pieces_;
};

/// Sends a state that is not replicated to the disk of its worker.
class Transfers::Push final : public hosting::StateImport {
 public:
  Push(Transfers& transfers, const Located& owner, Purpose purpose)
      : transfers_(transfers),
        owner_(owner),
        call_{.program = owner.placement.record->program,
              .generation = owner.placement.record->generation,
              .is_restore = is_restore(purpose),
              .keeps_routes = purpose == Purpose::restore_with_receivers} {}

  Result<void> add(hosting::PieceKind kind, std::string_view bytes) override {
    // Only a standby needs these.
    if (kind == hosting::PieceKind::position || kind == hosting::PieceKind::handover) return {};
    call_.pieces.push_back({.kind = kind, .bytes = std::string(bytes)});
    bytes_ += bytes.size() + sizeof(hosting::Piece);
    if (kind != hosting::PieceKind::end && bytes_ < call_pieces_bytes_max) return {};
    VARPULIS_TRY(progress_, transfers_.ask(owner_, call_));
    ++call_.count;
    call_.pieces.clear();
    bytes_ = 0;
    return {};
  }
  Result<Progress> wait(std::int64_t /*time*/) override { return progress_; }

 private:
  Transfers& transfers_;
  const Located owner_;
  PushCall call_;
  std::size_t bytes_ = 0;
  Progress progress_ = Progress::caught_up;
};

/// Reads everything into memory, so that a slow download does not delay a restart or a reload of the pipeline.
class Transfers::Backup final : public hosting::StateExport {
 public:
  [[nodiscard]] Result<void> begin(Transfers& transfers, const hosting::Assignment& program) {
    const std::optional<Located> owner = transfers.coordinator_.locate(program.id);
    if (!owner) {  // it has never started
      pieces_ = {{.kind = hosting::PieceKind::identity, .bytes = hosting::identity_for(program.id)},
                 {.kind = hosting::PieceKind::journal, .bytes = "1"},
                 {.kind = hosting::PieceKind::end}};
      return {};
    }
    // Without a new checkpoint, the backup just contains more of the journal.
    if (owner->machine && owner->placement.runs())
      static_cast<void>(transfers.ask(*owner, PullCall{.program = program.id, .step = PullCall::Step::save}));
    if (owner->placement.record->is_replicated) {
      VARPULIS_TRY(const StoredState state,
                   transfers.stored(owner->placement.record->id, owner->placement.record->journal_stream));
      VARPULIS_TRY(pieces_, read_state(replicated_.emplace(state), program.id, &copied_));
      return {};
    }
    // The first two rounds of a move give the checkpoint and the journal.
    local_ = std::make_unique<Export>(transfers, program);
    VARPULIS_CHECK(local_->begin_move());
    return read_round();
  }

  Result<void> catch_up() override {
    if (replicated_) return extend_state(*replicated_, copied_, pieces_);
    if (!local_) return {};
    VARPULIS_CHECK(local_->catch_up());
    VARPULIS_CHECK(read_round());
    local_.reset();
    pieces_.push_back({.kind = hosting::PieceKind::end});
    return {};
  }
  Result<std::optional<hosting::Piece>> next() override { return take_first(pieces_); }
  // The pipeline keeps running during a backup.
  Result<void> hand_over() override { return {}; }
  Result<void> call_back() override { return {}; }

 private:
  [[nodiscard]] Result<void> read_round() {
    for (;;) {
      VARPULIS_TRY(std::optional<hosting::Piece> piece, local_->next());
      if (!piece) return {};
      if (piece->kind != hosting::PieceKind::position) pieces_.push_back(std::move(*piece));
    }
  }

  std::deque<hosting::Piece> pieces_;
  std::optional<StoredState> replicated_;
  Claim copied_;
  std::unique_ptr<Export> local_;
};

Result<std::unique_ptr<hosting::StateExport>> Transfers::export_state(const hosting::Assignment& program,
                                                                      hosting::StateExport::Purpose purpose) {
  if (purpose == hosting::StateExport::Purpose::backup) {
    auto backup = std::make_unique<Backup>();
    VARPULIS_CHECK(backup->begin(*this, program));
    return std::unique_ptr<hosting::StateExport>(std::move(backup));
  }
  auto state = std::make_unique<Export>(*this, program);
  VARPULIS_CHECK(state->begin_move());
  return std::unique_ptr<hosting::StateExport>(std::move(state));
}

Result<std::unique_ptr<hosting::StateImport>> Transfers::import_state(const hosting::Assignment& program,
                                                                      hosting::StateImport::Purpose purpose) {
  VARPULIS_TRY(const Located owner, fence(tenancy::placement_id(program.id, program.number)));
  const tenancy::Placement& record = *owner.placement.record;
  if (!record.is_replicated)
    return std::unique_ptr<hosting::StateImport>(std::make_unique<Push>(*this, owner, purpose));
  VARPULIS_TRY(StoredState state, stored(record.id, record.journal_stream));
  return open_stored_import(std::move(state), record.generation - 1, purpose);
}

Result<void> Transfers::renew_row_numbers(const std::string& program) {
  std::string placement;
  coordinator_.registry().read([&](const tenancy::Contents& contents) {
    if (const auto moved = contents.program_with_state(program))
      placement = tenancy::placement_id(program, moved->number);
  });
  VARPULIS_TRY(const Located owner, fence(placement));
  const tenancy::Placement& record = *owner.placement.record;
  if (!record.is_replicated) {
    VARPULIS_CHECK(ask(owner, RenewRowNumbersCall{.program = program}));
    return {};
  }
  VARPULIS_TRY(const StoredState state, stored(record.id, record.journal_stream));
  VARPULIS_TRY(const std::deque<hosting::Piece> pieces, read_state(state, program));
  const auto renewed = open_stored_import(state, record.generation - 1, hosting::StateImport::Purpose::restore);
  for (const hosting::Piece& piece : pieces) VARPULIS_CHECK(renewed->add(piece.kind, piece.bytes));
  return {};
}

Result<void> Transfers::replicate(const hosting::Assignment& program) {
  Scheduler& scheduler = coordinator_.scheduler();
  VARPULIS_TRY(const Located owner, await_owner(tenancy::placement_id(program.id, program.number)));
  const tenancy::Placement& record = *owner.placement.record;
  if (record.is_replicated || record.has_files) return {};
  const tenancy::Replicate command{
      .id = record.id, .above = unused_generation(record), .journal_stream = choose_stream(program)};
  VARPULIS_TRY(const StoredState state, stored(record.id, command.journal_stream));
  const auto target = open_stored_import(state, command.above, hosting::StateImport::Purpose::takeover);
  Export source(*this, program, true);
  VARPULIS_CHECK(source.begin_move());
  Result<void> written;  // a write that failed may have taken effect, so the source must not resume
  const auto commit = [&] {
    // A later attempt would resume the source, so this one retries until the outcome is known.
    for (;; scheduler.pause(200 * ns_per_ms)) {
      written = coordinator_.change(command);
      if (written || written.error().code() == ErrorCode::not_found || !state.is_wanted()) return written;
    }
  };
  VARPULIS_CHECK(transfer::migrate(source, *target,
                                   {.target_name = "JetStream",
                                    .now = [&] { return scheduler.now(); },
                                    .commit = commit,
                                    .abort = [&] { return written; }}));
  return source.call_back();
}

std::uint32_t Transfers::choose_stream(const hosting::Assignment& program) {
  const auto& choose = coordinator_.options().choose_task_stream;
  return program.is_independent && program.task && choose ? choose(coordinator_.registry(), program.number) : 0;
}

std::uint64_t Transfers::unused_generation(const tenancy::Placement& record) const {
  const std::int64_t date_ms = std::max<std::int64_t>(coordinator_.scheduler().date(), 0) / ns_per_ms;
  return std::max(record.generation + 1, static_cast<std::uint64_t>(date_ms));
}

Result<Located> Transfers::await_owner(const std::string& placement,
                                       const std::function<bool(const Located&)>& is_ready) {
  Scheduler& scheduler = coordinator_.scheduler();
  for (const std::int64_t deadline = scheduler.now() + owner_timeout;; scheduler.pause(owner_poll_interval)) {
    std::optional<Located> now = coordinator_.locate_placement(placement);
    if (!now || scheduler.now() >= deadline || coordinator_.workloads().is_closed()) return owner_unavailable(now);
    if (now->machine && !now->machine->is_lost() && now->placement.at_owner && (!is_ready || is_ready(*now)))
      return std::move(*now);
  }
}

Result<Located> Transfers::fence(const std::string& placement) {
  VARPULIS_TRY(const Located owner, await_owner(placement));
  const tenancy::Placement& record = *owner.placement.record;
  const tenancy::Place command{
      .id = placement, .generation = record.generation, .machine = record.machine, .above = unused_generation(record)};
  VARPULIS_CHECK(coordinator_.change(command));
  return await_owner(placement);
}

template <typename Call>
Result<typename Call::Answer> Transfers::ask(const Located& owner, const Call& call) {
  const tenancy::Placement& record = *owner.placement.record;
  return coordinator_.scheduler().awaited<typename Call::Answer>(
      [&](const auto& done) { coordinator_.link().call(owner.machine->endpoint, call, done); },
      [&]() -> Result<void> {
        const std::optional<Located> now = coordinator_.locate_placement(record.id);
        const bool is_owner = now && now->machine && now->placement.record->generation == record.generation;
        if (is_owner && !now->machine->is_lost() && !coordinator_.workloads().is_closed()) return {};
        return owner_unavailable(owner);
      });
}

Result<StoredState> Transfers::stored(const std::string& placement, std::uint32_t stream) {
  const Storage* const storage = coordinator_.options().storage;
  if (storage == nullptr)
    return Error(ErrorCode::unavailable,
                 "the pipeline is replicated, but this coordinator runs without JetStream. Hint: start the coordinator "
                 "with --checkpoint-store");
  return StoredState{.storage = storage->with_stream(stream), .name = placement, .is_wanted = [this] {
                       return !coordinator_.workloads().is_closed();
                     }};
}

}  // namespace varpulis::cluster
