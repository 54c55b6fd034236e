#include "cluster/storage/stored_state.h"

#include "cluster/storage/checkpoint_objects.h"
#include "cluster/storage/takeover.h"
#include "hosting/transfer.h"
#include "live/checkpoints.h"

namespace varpulis::cluster {
namespace {

/// The owner may remove a checkpoint, and the journal after it, while they are read.
constexpr int state_read_attempts_max = 5;
constexpr std::size_t imported_fragment_header_bytes = 24;
/// Any tenant can start a move, so its buffer needs a limit.
constexpr std::size_t moved_checkpoint_bytes_max = std::size_t{1} << 30U;

class PieceCollector final : public hosting::StateImport {
 public:
  explicit PieceCollector(std::deque<hosting::Piece>& pieces) : pieces_(pieces) {}

  Result<void> add(hosting::PieceKind kind, std::string_view bytes) override {
    pieces_.push_back({.kind = kind, .bytes = std::string(bytes)});
    return {};
  }
  Result<Progress> wait(std::int64_t /*time*/) override { return Progress::complete; }

 private:
  std::deque<hosting::Piece>& pieces_;
};

/// Journal entries are published as they arrive. Only the last message names the new checkpoint.
class StoredImport final : public hosting::StateImport {
 public:
  StoredImport(StoredState state, std::uint64_t generation, Purpose purpose)
      : state_(std::move(state)), purpose_(purpose), name_{.generation = generation, .count = 1} {}

  Result<void> add(hosting::PieceKind kind, std::string_view bytes) override {
    using enum hosting::PieceKind;
    VARPULIS_CHECK(check_.accept(kind, bytes));
    if (kind == identity) return claim(bytes);
    if (kind == entry) return add_entry(bytes);
    if (kind == end) return finish();
    if (kind == journal) name_.first_entry = next_entry_ = check_.number();
    if (kind == memory) buffer_.memory = bytes.substr(0, 32);
    if (kind == checkpoint) buffer_.checkpoint += bytes;
    if (kind == letters_anew) buffer_.letters.clear();
    if (kind == letters) buffer_.letters += bytes;
    if (purpose_ != Purpose::move || buffer_.checkpoint.size() <= moved_checkpoint_bytes_max) return {};
    return Error(ErrorCode::limit_exceeded,
                 fmt::format("the checkpoint exceeds the {} MB that a move into a cluster accepts. Hint: use `varpulis "
                             "backup` and `varpulis restore`",
                             moved_checkpoint_bytes_max >> 20U));
  }
  Result<Progress> wait(std::int64_t /*time*/) override { return progress_; }

 private:
  struct Buffer {
    std::string memory, checkpoint, letters;
  };

  [[nodiscard]] Result<void> claim(std::string_view identity) {
    const OwnerRecord owner{.generation = name_.generation, .process = "import", .identity = std::string(identity)};
    Takeover takeover(state_.storage, state_.name, owner, state_.is_wanted);
    VARPULIS_TRY(const Claim claimed, takeover.claim());
    name_.sequence = claimed.sequence;
    message_ = {.claim = claimed.sequence,
                .newest = claimed.newest,
                .before = claimed.before,
                .next_entry = claimed.next_entry};
    return {};
  }

  [[nodiscard]] Result<void> add_entry(std::string_view entry) {
    const std::size_t limit = state_.storage.stream.payload_bytes_max();
    std::string_view rest = entry.substr(1);
    for (bool is_first = true; is_first || !rest.empty(); is_first = false) {
      const std::string_view part = rest.substr(0, limit);
      rest.remove_prefix(part.size());
      const std::size_t size = part.size() + imported_fragment_header_bytes;
      if (message_bytes_ > 0 && message_bytes_ + size > limit) VARPULIS_CHECK(publish());
      message_bytes_ += size;
      message_.fragments.push_back({.entry = next_entry_,
                                    .kind = static_cast<std::uint8_t>(entry.front()),
                                    .is_first = is_first,
                                    .is_last = rest.empty(),
                                    .bytes = std::string(part)});
    }
    ++next_entry_;
    return {};
  }

  [[nodiscard]] Result<void> publish() {
    ++message_.number;
    message_.form = form_naming(message_.newest, message_.before);
    VARPULIS_CHECK(Takeover(state_.storage, state_.name, {}, state_.is_wanted).append(message_));
    message_.fragments.clear();
    message_bytes_ = 0;
    return {};
  }

  [[nodiscard]] Result<void> finish() {
    Buffer whole = std::exchange(buffer_, {});
    if (is_restore(purpose_) && !whole.checkpoint.empty()) {
      VARPULIS_TRY(whole.checkpoint,
                   live::without_row_numbers(whole.checkpoint, purpose_ == Purpose::restore_with_receivers));
    }
    VARPULIS_TRY(const std::unique_ptr<journal::ObjectStore> store, state_.storage.open_store(state_.name));
    VARPULIS_CHECK(write_checkpoint(
        *store, name_,
        {.bytes = state::StoredBytes::of(whole.checkpoint), .memory = whole.memory, .letters = whole.letters}));
    message_.newest = message_.before = name_;
    message_.next_entry = next_entry_;
    VARPULIS_CHECK(publish());
    progress_ = Progress::complete;
    return {};
  }

  const StoredState state_;
  const Purpose purpose_;
  hosting::PieceCheck check_;
  NamedCheckpoint name_;
  Buffer buffer_;
  JournalMessage message_;
  std::size_t message_bytes_ = 0;
  std::uint64_t next_entry_ = 1;
  Progress progress_ = Progress::caught_up;
};

}  // namespace

Result<std::deque<hosting::Piece>> read_state(const StoredState& state, const std::string& program, Claim* copied) {
  Takeover takeover(state.storage, state.name, {}, state.is_wanted);
  std::deque<hosting::Piece> pieces;
  for (int attempt = 1;; ++attempt) {
    const Result<Claim> read = takeover.copy([&]() -> Result<std::unique_ptr<hosting::StateImport>> {
      pieces.assign(1, {.kind = hosting::PieceKind::identity, .bytes = takeover.identity(program)});
      return std::unique_ptr<hosting::StateImport>(std::make_unique<PieceCollector>(pieces));
    });
    if (read && copied != nullptr) *copied = *read;
    if (read) return pieces;
    if (read.error().code() != ErrorCode::invalid_data || attempt == state_read_attempts_max) return read.error();
  }
}

Result<void> extend_state(const StoredState& state, const Claim& copied, std::deque<hosting::Piece>& pieces) {
  pieces.pop_back();  // the piece `end`
  PieceCollector collector(pieces);
  Result<void> read = Takeover(state.storage, state.name, {}, state.is_wanted).copy_later_entries(copied, collector);
  if (read || read.error().code() != ErrorCode::invalid_data) return read;
  return Error(ErrorCode::unavailable,
               "newer checkpoints released the journal while the backup was reading it. Hint: retry under a lower "
               "load, or increase --checkpoint-interval");
}

std::unique_ptr<hosting::StateImport> open_stored_import(StoredState state, std::uint64_t generation,
                                                         hosting::StateImport::Purpose purpose) {
  return std::make_unique<StoredImport>(std::move(state), generation, purpose);
}

}  // namespace varpulis::cluster
