// The newest checkpoint of a program, its journal from there on, and its dead letters, as pieces.
#include <deque>

#include "hosting/local_transfer.h"
#include "os/file_system.h"
#include "os/text_file.h"

namespace varpulis::hosting {
namespace {

constexpr std::size_t piece_bytes_max = std::size_t{256} << 10U;
constexpr std::int64_t checkpoint_patience = 30 * ns_per_s, start_patience = 30 * ns_per_s, answers_patience = ns_per_s;

class LocalExport final : public StateExport {
 public:
  LocalExport(const TransferPlace& place, const Assignment& program)
      : place_(place),
        journal_(*place.host.journal()),
        hold_(journal_.hold(program.number)),
        number_(program.number),
        folder_(place.host.folder_of(program.id)),
        running_(place.host.find(program.id)) {
    if (running_ && running_->state() == Program::State::stopped) running_.reset();
  }
  ~LocalExport() override {
    if (running_ && is_moving_) running_->between_steps([own = running_.get()] { own->end_move(); });
  }

  [[nodiscard]] Result<void> begin(const std::string& id, Purpose purpose) {
    is_moving_ = purpose == Purpose::move;
    if (running_ && is_moving_) {
      // After a start of the server it is listed as running while it still replays its journal.
      VARPULIS_CHECK(wait_while(start_patience, [this] { return running_->state() == Program::State::starting; }));
      VARPULIS_CHECK(place_.ask<void>(*running_, &Program::begin_move));
    }
    if (running_ && !is_moving_) wait_for_checkpoint();
    VARPULIS_TRY(std::string identity, place_.host.identity_of(id, number_));
    add({.kind = PieceKind::identity, .bytes = std::move(identity)});
    if (Result<std::string> hint = os::read_file(folder_ + std::string(state_size_name)))
      add({.kind = PieceKind::memory, .bytes = std::move(*hint)});
    return add_checkpoint();
  }

  Result<std::optional<Piece>> next() override {
    for (; !parts_.empty(); parts_.pop_front()) {
      VARPULIS_TRY(std::optional<Piece> piece, parts_.front()());
      if (piece) return piece;
    }
    return std::optional<Piece>();
  }

  Result<void> catch_up() override {
    if (!is_moving_) return add_rest(std::nullopt);
    if (!running_) return add_news();
    // First: the journal has all that this position needs then.
    VARPULIS_TRY(const std::uint64_t position, place_.ask<std::uint64_t>(*running_, &Program::position));
    VARPULIS_CHECK(add_news());
    add({.kind = PieceKind::position, .bytes = std::to_string(position)});
    return {};
  }

  Result<void> hand_over() override {
    if (!running_) return add_rest(std::nullopt);
    VARPULIS_CHECK(wait_while(answers_patience, [this] { return running_->has_requests(); }));
    VARPULIS_TRY(handover_, place_.ask<live::Handover>(*running_, &Program::hand_over));
    return add_rest(handover_);
  }

  Result<void> call_back() override {
    if (!handover_) return {};
    return place_.ask<void>(*running_, [handover = *std::exchange(handover_, std::nullopt)](Program& program) {
      return program.take_over(handover);
    });
  }

 private:
  /// Gives pieces until it has none.
  using Part = std::function<Result<std::optional<Piece>>()>;

  void add(Piece piece) {
    parts_.emplace_back(
        [left = std::optional(std::move(piece))]() mutable { return std::exchange(left, std::nullopt); });
  }

  /// For `patience` ns at most.
  [[nodiscard]] Result<void> wait_while(std::int64_t patience, const std::function<bool()>& holds) const {
    const std::int64_t end = place_.clock.now() + patience;
    while (holds() && place_.clock.now() < end) {
      if (!place_.pause()) return TransferPlace::ending();
    }
    return {};
  }

  /// Without it the copy is as good, and only has more of the journal.
  void wait_for_checkpoint() {
    const Result<std::uint64_t> position = place_.ask<std::uint64_t>(*running_, &Program::save_soon);
    if (!position) return;
    const auto has_saved = [wanted = *position](Program& program) { return program.has_saved(wanted); };
    for (const std::int64_t end = place_.clock.now() + checkpoint_patience; place_.clock.now() < end;) {
      const Result<bool> is_saved = place_.ask<bool>(*running_, has_saved);
      if (!is_saved || *is_saved || !place_.clock.wait_until(place_.clock.now() + 5 * ns_per_ms)) return;
    }
  }

  [[nodiscard]] Result<void> add_checkpoint() {
    VARPULIS_TRY(auto stored, live::CheckpointFolder(folder_, checkpoints_name).latest_stored());
    if (stored) {
      next_entry_ = live::first_entry_of(stored->inputs);
      parts_.emplace_back([blocks = std::move(stored->blocks)]() -> Result<std::optional<Piece>> {
        VARPULIS_TRY(std::string bytes, blocks());
        if (bytes.empty()) return std::optional<Piece>();
        return std::optional(Piece{.kind = PieceKind::checkpoint, .bytes = std::move(bytes)});
      });
    }
    add({.kind = PieceKind::journal, .bytes = std::to_string(next_entry_)});
    return {};
  }

  [[nodiscard]] Result<void> add_news() {
    VARPULIS_TRY(journal::Journal::Reader reader, journal_.read(number_, next_entry_));
    parts_.emplace_back([this, entries = std::make_shared<journal::Journal::Reader>(
                                   std::move(reader))]() -> Result<std::optional<Piece>> {
      VARPULIS_TRY(const std::optional<journal::Entry> entry, entries->next());
      if (!entry) return std::optional<Piece>();
      next_entry_ = entry->number + 1;
      return std::optional(Piece{.kind = PieceKind::entry,
                                 .bytes = std::string(1, static_cast<char>(entry->kind)).append(entry->bytes)});
    });
    return add_letters();
  }

  /// The file only grows, until a shorter one takes its place.
  [[nodiscard]] Result<void> add_letters() {
    const std::string path = folder_ + std::string(live::dead_letters_name);
    const auto [status, error] = os::status(path);
    const bool is_there = !error;
    if (letters_ && (!is_there || status.id.number != letters_inode_)) {
      letters_.reset();
      add({.kind = PieceKind::letters_anew});
    }
    if (!is_there) return {};
    if (!letters_) {
      VARPULIS_TRY(letters_, journal::open_to_read(path));
      letters_inode_ = status.id.number;
      letters_read_ = 0;
    }
    VARPULIS_TRY(const std::uint64_t end, letters_->size());
    parts_.emplace_back([this, end]() -> Result<std::optional<Piece>> {
      std::string bytes(std::min<std::uint64_t>(end - std::min(end, letters_read_), piece_bytes_max), '\0');
      VARPULIS_TRY(const std::size_t size, letters_->read(letters_read_, bytes));
      if (size == 0) return std::optional<Piece>();
      letters_read_ += size;
      bytes.resize(size);
      return std::optional(Piece{.kind = PieceKind::letters, .bytes = std::move(bytes)});
    });
    return {};
  }

  [[nodiscard]] Result<void> add_rest(const std::optional<live::Handover>& handover) {
    VARPULIS_CHECK(add_news());
    if (handover) add({.kind = PieceKind::handover, .bytes = handover->bytes()});
    add({.kind = PieceKind::end});
    return {};
  }

  const TransferPlace place_;
  journal::Journal& journal_;
  const std::shared_ptr<const void> hold_;
  const std::uint32_t number_;
  const std::string folder_;
  std::shared_ptr<Program> running_;  // null: it is paused, or has stopped
  bool is_moving_ = false;
  std::deque<Part> parts_;
  std::uint64_t next_entry_ = 1;
  std::unique_ptr<journal::File> letters_;  // stays open, so that no other file gets its inode
  std::uint64_t letters_inode_ = 0, letters_read_ = 0;
  std::optional<live::Handover> handover_;
};

}  // namespace

Result<std::unique_ptr<StateExport>> open_export(const TransferPlace& place, const Assignment& program,
                                                 StateExport::Purpose purpose) {
  auto made = std::make_unique<LocalExport>(place, program);
  VARPULIS_CHECK(made->begin(program.id, purpose));
  return std::unique_ptr<StateExport>(std::move(made));
}

}  // namespace varpulis::hosting
