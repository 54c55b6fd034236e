// States on their way out of a simulated worker and into one, as in hosting/state_export.cpp and state_import.cpp.
#include "hosting/transfer.h"
#include "live/message_batch.h"
#include "sim/runner.h"
#include "state/snapshot.h"

namespace varpulis::sim {

using hosting::PieceKind;

class Runner::Export final : public hosting::StateExport {
 public:
  Export(Runner& runner, const hosting::Assignment& program)
      : premises_(runner.premises_),
        hold_(premises_.journal.hold(program.number)),
        id_(program.id),
        number_(program.number),
        running_(runner.find(program.id)) {
    if (running_ && !running_->status().is_active()) running_.reset();
  }

  [[nodiscard]] Result<void> begin(const std::string& id) {
    if (running_) VARPULIS_CHECK(running_->begin_move());
    VARPULIS_CHECK(reach(premises_.folder, premises_.process, false));
    pieces_.push_back({.kind = PieceKind::identity, .bytes = hosting::identity_for(id)});
    if (const auto found = premises_.folder.checkpoints.find(id); found != premises_.folder.checkpoints.end()) {
      next_entry_ = first_entry_of(found->second);
      pieces_.push_back({.kind = PieceKind::checkpoint, .bytes = found->second});
    }
    pieces_.push_back({.kind = PieceKind::journal, .bytes = std::to_string(next_entry_)});
    return {};
  }

  Result<std::optional<hosting::Piece>> next() override {
    if (pieces_.empty()) return std::optional<hosting::Piece>();
    std::optional piece(std::move(pieces_.front()));
    pieces_.pop_front();
    return piece;
  }

  Result<void> catch_up() override {
    if (!running_) return add_entries();
    VARPULIS_TRY(const std::uint64_t position, running_->position());
    VARPULIS_CHECK(add_entries());
    pieces_.push_back({.kind = PieceKind::position, .bytes = std::to_string(position)});
    return {};
  }

  Result<void> hand_over() override {
    if (running_) { VARPULIS_TRY(handover_, running_->hand_over()); }
    VARPULIS_CHECK(add_entries());
    if (handover_) pieces_.push_back({.kind = PieceKind::handover, .bytes = handover_->bytes()});
    pieces_.push_back({.kind = PieceKind::end});
    return {};
  }

  Result<void> call_back() override {
    if (!handover_) return {};
    premises_.process.world().count("sources called back behind their handover");
    return running_->take_over(*std::exchange(handover_, std::nullopt));
  }

 private:
  [[nodiscard]] Result<void> add_entries() {
    VARPULIS_TRY(journal::Journal::Reader reader, premises_.journal.read(number_, next_entry_));
    for (;;) {
      VARPULIS_TRY(const std::optional<journal::Entry> entry, reader.next());
      if (!entry) break;
      next_entry_ = entry->number + 1;
      pieces_.push_back(
          {.kind = PieceKind::entry, .bytes = std::string(1, static_cast<char>(entry->kind)).append(entry->bytes)});
    }
    pieces_.push_back({.kind = PieceKind::letters_anew});
    if (const std::string& letters = premises_.folder.letters[id_].text; !letters.empty())
      pieces_.push_back({.kind = PieceKind::letters, .bytes = letters});
    return {};
  }

  const Premises premises_;
  const std::shared_ptr<const void> hold_;
  const std::string id_;
  const std::uint32_t number_;
  std::shared_ptr<ProgramRun> running_;  // null: it is paused, or has stopped
  std::deque<hosting::Piece> pieces_;
  std::uint64_t next_entry_ = 1;
  std::optional<live::Handover> handover_;
};

class Runner::Import final : public hosting::StateImport {
 public:
  Import(Runner& runner, hosting::Assignment program)
      : runner_(runner), premises_(runner.premises_), world_(premises_.process.world()), program_(std::move(program)) {}
  // NOLINTNEXTLINE(bugprone-exception-escape): end() waits until its answer is there, and only then reads it.
  ~Import() override {
    if (standby_) standby_->end();
  }

  Result<void> add(PieceKind kind, std::string_view bytes) override {
    VARPULIS_CHECK(reach(premises_.folder, premises_.process, true));
    if (kind == PieceKind::checkpoint) checkpoint_ += bytes;
    if (kind == PieceKind::journal) return begin_journal(std::stoull(std::string(bytes)));
    if (kind == PieceKind::entry) return add_entry(static_cast<std::uint8_t>(bytes.front()), bytes.substr(1));
    if (kind == PieceKind::letters_anew) premises_.folder.letters.erase(program_.id);
    if (kind == PieceKind::letters) {
      StateFolder::LetterFile& file = premises_.folder.letters[program_.id];
      file.synced = file.text.append(bytes).size();
    }
    if (kind == PieceKind::position) follow(std::stoull(std::string(bytes)));
    if (kind == PieceKind::handover) {
      VARPULIS_TRY(handover_, live::Handover::of(bytes));
      follow(handover_->position);
    }
    const bool syncs = kind == PieceKind::position || kind == PieceKind::end;
    if (syncs && !world_.lacks(Rule::target_syncs_first)) VARPULIS_CHECK(premises_.journal.sync());
    is_complete_ = kind == PieceKind::end;
    return {};
  }

  Result<Progress> wait(std::int64_t time) override {
    Process& process = premises_.process;
    for (const std::int64_t end = process.now() + time; standby_ && !standby_->has_followed();) {
      if (!standby_->status().is_active()) return Error(ErrorCode::invalid_data, standby_->status().failure.message);
      if (process.now() >= end) return Progress::behind;
      process.pause(ns_per_ms);
    }
    return is_complete_ ? Progress::complete : Progress::caught_up;
  }

  void take_over() override {
    const std::shared_ptr<ProgramRun> standby = std::exchange(standby_, nullptr);
    if (!standby) return;
    if (!handover_ || !standby->take_over(*handover_) || runner_.is_closed_) return standby->end();
    world_.count("standbys that took over");
    runner_.runs_[program_.id] = standby;
  }

 private:
  [[nodiscard]] Result<void> begin_journal(std::uint64_t first) {
    if (!checkpoint_.empty()) premises_.folder.checkpoints[program_.id] = checkpoint_;
    return premises_.journal.release(program_.number, next_entry_ = first);
  }

  [[nodiscard]] Result<void> add_entry(std::uint8_t kind, std::string_view bytes) {
    std::string no_answers;
    if (kind == live::answers_entry && world_.lacks(Rule::answers_are_entries)) {
      state::SnapshotWriter to;
      to.put(std::uint64_t{0});
      to.put(std::string());
      bytes = no_answers = to.take();
    }
    VARPULIS_TRY(const auto appended, premises_.journal.append(program_.number, kind, std::span(&bytes, 1)));
    if (!appended) return Error(ErrorCode::limit_exceeded, std::string(disk_is_full));
    if (appended->number != next_entry_++) return Error(ErrorCode::unavailable, "the journal lacks answers: try again");
    return {};
  }

  void follow(std::uint64_t position) {
    if (!standby_) standby_ = ProgramRun::start(premises_, program_, true);
    standby_->follow(position);
  }

  Runner& runner_;
  const Premises premises_;
  World& world_;
  const hosting::Assignment program_;
  std::string checkpoint_;
  std::uint64_t next_entry_ = 0;
  std::shared_ptr<ProgramRun> standby_;
  std::optional<live::Handover> handover_;
  bool is_complete_ = false;
};

Result<std::unique_ptr<hosting::StateExport>> Runner::export_state(const hosting::Assignment& program,
                                                                   hosting::StateExport::Purpose /*purpose*/) {
  auto made = std::make_unique<Export>(*this, program);
  VARPULIS_CHECK(made->begin(program.id));
  return std::unique_ptr<hosting::StateExport>(std::move(made));
}

Result<std::unique_ptr<hosting::StateImport>> Runner::import_state(hosting::Assignment program,
                                                                   hosting::StateImport::Purpose purpose) {
  const bool is_takeover = purpose == hosting::StateImport::Purpose::takeover;
  VARPULIS_CHECK(remove_now(program.id, is_takeover ? program.former_number : program.number));
  return std::unique_ptr<hosting::StateImport>(std::make_unique<Import>(*this, std::move(program)));
}

}  // namespace varpulis::sim
