// Pieces become the folder of a program and its entries in the journal, as a crash would have left them.
#include <charconv>
#include <filesystem>

#include "hosting/local_transfer.h"
#include "hosting/transfer.h"
#include "live/identity.h"
#include "live/message_batch.h"
#include "os/text_file.h"

namespace varpulis::hosting {
namespace {

Error wrong_piece(std::string_view what) {
  return {
      ErrorCode::invalid_data,
      fmt::format("the received pipeline state is corrupt: {}. Hint: retry the move, or restore another backup", what)};
}

Result<std::uint64_t> number_of_piece(std::string_view text) {
  constexpr std::uint64_t most = std::uint64_t{1} << 62U;
  std::uint64_t number = 0;
  const auto [end, failure] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (failure != std::errc() || end != text.data() + text.size() || number > most) return wrong_piece("invalid number");
  return number;
}

/// A file that is written from its beginning to its end.
struct GrowingFile {
  std::unique_ptr<journal::File> file;  // null: nothing was written
  std::uint64_t size = 0, synced = 0;

  [[nodiscard]] Result<void> append(journal::Disk& disk, const std::string& path, std::string_view bytes) {
    // Often enough that no sync keeps the other side waiting for long.
    constexpr std::uint64_t unsynced_bytes_max = std::uint64_t{64} << 20U;
    if (!file) { VARPULIS_TRY(file, disk.create(path)); }
    VARPULIS_CHECK(journal::write_all(*file, size, bytes));
    size += bytes.size();
    return size - synced < unsynced_bytes_max ? Result<void>() : sync();
  }
  [[nodiscard]] Result<void> sync() { return std::exchange(synced, size) == size ? Result<void>() : file->sync(); }
};

class LocalImport final : public StateImport {
 public:
  LocalImport(const TransferPlace& place, Assignment program, Purpose purpose,
              std::function<void(std::shared_ptr<Program>)> adopt)
      : place_(place),
        program_(std::move(program)),
        purpose_(purpose),
        adopt_(std::move(adopt)),
        journal_(*place.host.journal()),
        folder_(place.host.folder_of(program_.id)),
        checkpoints_(folder_, checkpoints_name) {}
  ~LocalImport() override {
    if (standby_) place_.host.end(program_.id);
  }

  [[nodiscard]] Result<void> begin() {
    VARPULIS_CHECK(purpose_ == Purpose::takeover ? remove_former_state()
                                                 : place_.host.remove(program_.id, program_.number));
    return disk_->make_folder(checkpoints_.path());
  }

  Result<void> add(PieceKind kind, std::string_view bytes) override {
    VARPULIS_CHECK(check_.accept(kind, bytes));
    if (place_.host.disk_room()->is_full()) return DiskRoom::refusal();
    switch (kind) {
      case PieceKind::identity: return add_identity(bytes);
      case PieceKind::memory: return os::write_file(folder_ + std::string(state_size_name), bytes.substr(0, 32));
      case PieceKind::checkpoint: return add_to_checkpoint(bytes);
      case PieceKind::journal: return begin_journal(check_.number());
      case PieceKind::entry: return add_entry(bytes);
      case PieceKind::letters_anew: return forget_letters();
      case PieceKind::letters: return add_letters(bytes);
      case PieceKind::position: return add_position(check_.number());
      case PieceKind::handover: return add_handover(bytes);
      case PieceKind::end: break;
    }
    VARPULIS_CHECK(sync());
    letters_ = {};
    is_durable_ = true;
    return {};
  }

  Result<Progress> wait(std::int64_t time) override {
    const std::int64_t limit = place_.clock.now() + time;
    while (standby_ && !standby_->has_followed(position_)) {
      if (standby_->state() == Program::State::stopped) return Error(ErrorCode::invalid_data, standby_->failure());
      if (place_.clock.now() >= limit) return Progress::behind;
      if (!place_.pause()) return TransferPlace::ending();
    }
    return is_durable_ ? Progress::complete : Progress::caught_up;
  }

  void take_over() override {
    if (!standby_) return;
    const auto take = [handover = handover_](Program& program) { return program.take_over(*handover); };
    if (handover_ && place_.ask<void>(*standby_, take)) adopt_(standby_);
    else place_.host.end(program_.id);
    standby_.reset();
  }

 private:
  [[nodiscard]] std::string letters_path() const { return folder_ + std::string(live::dead_letters_name); }

  [[nodiscard]] Result<void> remove_former_state() {
    place_.host.end(program_.id);
    if (const std::uint32_t former = program_.former_number; former != 0)
      VARPULIS_CHECK(journal_.release(former, journal_.next_number(former)));
    std::error_code error;
    std::filesystem::remove_all(checkpoints_.path(), error);
    if (!error) std::filesystem::remove(letters_path(), error);
    if (error)
      return Error(ErrorCode::io,
                   fmt::format("cannot empty {}: {}. Hint: check the permissions of the directory, then retry", folder_,
                               error.message()));
    return {};
  }

  [[nodiscard]] Result<void> add_identity(std::string_view identity) {
    VARPULIS_CHECK(live::identity_in(folder_, [identity] { return std::string(identity); }));
    return {};
  }

  [[nodiscard]] Result<void> add_to_checkpoint(std::string_view bytes) {
    if (const std::uint64_t most = place_.host.memory().limits().server; checkpoint_.size > most) {
      return Error(
          ErrorCode::limit_exceeded,
          fmt::format("the checkpoint is larger than this server's memory limit of {} MB. Hint: increase --max-memory",
                      most >> 20U));
    }
    return checkpoint_.append(*disk_, checkpoints_.path(1), bytes);
  }

  [[nodiscard]] Result<void> begin_journal(std::uint64_t first) {
    next_entry_ = first;
    VARPULIS_CHECK(checkpoint_.sync());
    // A restore has thousands of these at a time, so none keeps a file open.
    if (std::exchange(checkpoint_, {}).file && is_restore(purpose_)) VARPULIS_CHECK(renew_checkpoint());
    // Now, so that the end has less to wait for.
    for (const std::string& folder : {checkpoints_.path(), folder_, folder_ + "/..", folder_ + "/../.."})
      VARPULIS_CHECK(disk_->sync_folder(folder));
    return journal_.release(program_.number, next_entry_);
  }

  [[nodiscard]] Result<void> renew_checkpoint() {
    VARPULIS_TRY(const Renewal renewal, renew_row_numbers(checkpoints_, purpose_ == Purpose::restore_with_receivers));
    if (renewal == Renewal::no_checkpoint) return wrong_piece("the checkpoint is unreadable");
    return renewal == Renewal::saved ? disk_->remove(checkpoints_.path(1)) : Result<void>();
  }

  [[nodiscard]] Result<void> add_entry(std::string_view bytes) {
    const auto kind = static_cast<std::uint8_t>(bytes.front());
    bytes.remove_prefix(1);
    VARPULIS_TRY(const auto appended, journal_.append(program_.number, kind, std::span(&bytes, 1)));
    if (!appended) return DiskRoom::refusal();
    // The standby has asked a lookup itself, whose answer the program had no room to keep.
    if (appended->number != next_entry_++)
      return Error(ErrorCode::unavailable,
                   "lookup results are missing from the transferred journal. Hint: "
                   "retry the move");
    return {};
  }

  [[nodiscard]] Result<void> forget_letters() {
    return std::exchange(letters_, {}).file ? disk_->remove(letters_path()) : Result<void>();
  }

  [[nodiscard]] Result<void> add_letters(std::string_view bytes) {
    const bool is_new = !letters_.file;
    VARPULIS_CHECK(letters_.append(*disk_, letters_path(), bytes));
    return is_new ? disk_->sync_folder(folder_) : Result<void>();
  }

  [[nodiscard]] Result<void> add_position(std::uint64_t position) {
    VARPULIS_CHECK(follow(position));
    return sync();
  }

  [[nodiscard]] Result<void> add_handover(std::string_view bytes) {
    VARPULIS_TRY(handover_, live::Handover::of(bytes));
    return follow(handover_->position);
  }

  [[nodiscard]] Result<void> follow(std::uint64_t position) {
    if (purpose_ != Purpose::move) return wrong_piece("found data that is valid only in a move");
    if (!standby_) {
      VARPULIS_TRY(standby_, place_.host.start(program_.owner, program_.id, program_.name, program_.number,
                                               program_.plan, Opening::as_standby,
                                               {.generation = program_.generation,
                                                .replica = program_.replica,
                                                .awaits_backfill = program_.awaits_backfill,
                                                .tasks = place_.host.tasks_of(program_),
                                                .role = TaskRole::of(program_)}));
    }
    standby_->follow(position_ = position);
    return {};
  }

  [[nodiscard]] Result<void> sync() {
    VARPULIS_CHECK(letters_.sync());
    return journal_.sync();
  }

  const TransferPlace place_;
  const Assignment program_;
  const Purpose purpose_;
  const std::function<void(std::shared_ptr<Program>)> adopt_;
  journal::Journal& journal_;
  const std::string folder_;
  live::CheckpointFolder checkpoints_;
  const std::unique_ptr<journal::Disk> disk_ = journal::system_disk();
  GrowingFile checkpoint_, letters_;
  PieceCheck check_;
  std::uint64_t next_entry_ = 0, position_ = 0;
  std::shared_ptr<Program> standby_;
  std::optional<live::Handover> handover_;
  bool is_durable_ = false;
};

}  // namespace

Result<void> PieceCheck::accept(PieceKind kind, std::string_view bytes) {
  constexpr std::size_t identity_digits_max = 16;
  const bool is_early = kind <= PieceKind::journal;
  const bool is_in_order = last_ && *last_ != PieceKind::end && is_early == (*last_ < PieceKind::journal);
  if (kind == PieceKind::identity ? last_.has_value() : !is_in_order) return wrong_piece("chunks are out of order");
  last_ = kind;
  if (kind < PieceKind::identity || kind > PieceKind::end) return wrong_piece("unknown chunk type");
  if (kind == PieceKind::identity && (bytes.empty() || bytes.size() > identity_digits_max ||
                                      bytes.find_first_not_of("0123456789abcdef") != std::string_view::npos))
    return wrong_piece("invalid state id");
  if (kind == PieceKind::journal || kind == PieceKind::position) { VARPULIS_TRY(number_, number_of_piece(bytes)); }
  if (kind == PieceKind::entry && bytes.empty()) return wrong_piece("empty journal entry");
  if (kind == PieceKind::entry && !live::is_well_formed(static_cast<std::uint8_t>(bytes.front()), bytes.substr(1)))
    return wrong_piece("malformed journal entry");
  if (kind == PieceKind::letters_anew) letters_bytes_ = 0;
  if (kind != PieceKind::letters) return {};
  if (letters_bytes_ > 2 * codec::DeadLetterFile::state_bytes_max)
    return wrong_piece("the dead-letter queue exceeds its size limit");
  letters_bytes_ += bytes.size();
  return {};
}

Result<Renewal> renew_row_numbers(live::CheckpointFolder& checkpoints, bool keeps_routes) {
  std::vector<std::string> damaged;
  VARPULIS_TRY(std::optional<live::Checkpoint> checkpoint, checkpoints.latest(damaged));
  if (!checkpoint) return Renewal::no_checkpoint;
  const std::size_t places = checkpoint->outputs.size();
  live::forget_row_numbers(checkpoint->outputs, keeps_routes);
  if (checkpoint->outputs.size() == places) return Renewal::not_needed;
  VARPULIS_CHECK(checkpoints.save(*checkpoint));
  return Renewal::saved;
}

Result<std::unique_ptr<StateImport>> open_import(const TransferPlace& place, Assignment program,
                                                 StateImport::Purpose purpose,
                                                 std::function<void(std::shared_ptr<Program>)> adopt) {
  auto made = std::make_unique<LocalImport>(place, std::move(program), purpose, std::move(adopt));
  VARPULIS_CHECK(made->begin());
  return std::unique_ptr<StateImport>(std::move(made));
}

}  // namespace varpulis::hosting
