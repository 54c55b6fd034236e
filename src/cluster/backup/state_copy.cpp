#include "cluster/backup/state_copy.h"

#include <charconv>

#include "cluster/storage/checkpoint_objects.h"
#include "cluster/storage/takeover.h"

namespace varpulis::cluster {
namespace {

/// The owner may remove a checkpoint, and the journal behind it, while they are read.
constexpr int copy_attempts_max = 5;
constexpr std::size_t copied_fragment_head_bytes = 24;

class CopyImport final : public hosting::StateImport {
 public:
  explicit CopyImport(StateCopy& copy) : copy_(copy) { copy_ = {}; }

  Result<void> add(hosting::PieceKind kind, std::string_view bytes) override {
    using hosting::PieceKind;
    if (kind == PieceKind::memory) copy_.memory += bytes;
    if (kind == PieceKind::checkpoint) copy_.checkpoint += bytes;
    if (kind == PieceKind::letters) copy_.letters += bytes;
    if (kind == PieceKind::journal) std::from_chars(bytes.data(), bytes.data() + bytes.size(), copy_.first_entry);
    if (kind == PieceKind::entry) copy_.entries.emplace_back(bytes);
    return {};
  }
  Result<Progress> wait(std::int64_t /*time*/) override { return Progress::complete; }
  void take_over() override {}

 private:
  StateCopy& copy_;
};

}  // namespace

Result<StateCopy> copy_state(const Storage& storage, const std::string& state, const std::function<bool()>& is_wanted) {
  for (int attempt = 1;; ++attempt) {
    StateCopy copy;
    const Result<void> read =
        Takeover(storage, state, {}, is_wanted).copy([&copy]() -> Result<std::unique_ptr<hosting::StateImport>> {
          return std::unique_ptr<hosting::StateImport>(std::make_unique<CopyImport>(copy));
        });
    if (read) return copy;
    if (read.error().code() != ErrorCode::invalid_data || attempt == copy_attempts_max) return read.error();
  }
}

Result<void> write_state(const Storage& storage, const std::string& state, std::uint64_t generation,
                         const StateCopy& copy, const std::function<bool()>& is_wanted) {
  Takeover takeover(storage, state, {.generation = generation, .process = "restore"}, is_wanted);
  VARPULIS_TRY(const Claim claim, takeover.claim());
  JournalMessage message{.claim = claim.sequence, .next_entry = copy.first_entry};
  if (!copy.checkpoint.empty()) {
    message.newest = message.before = {
        .generation = generation, .count = 1, .first_entry = copy.first_entry, .sequence = claim.sequence};
    VARPULIS_TRY(const std::unique_ptr<journal::ObjectStore> store, storage.open_store(state));
    VARPULIS_CHECK(write_checkpoint(
        *store, message.newest,
        {.bytes = copy.checkpoint, .first_entry = copy.first_entry, .memory = copy.memory, .letters = copy.letters}));
  }
  const std::size_t most = storage.stream.payload_bytes_max();
  std::size_t bytes = 0;
  const auto send = [&]() -> Result<void> {
    ++message.number;
    VARPULIS_CHECK(takeover.append(message));
    message.fragments.clear();
    bytes = 0;
    return {};
  };
  for (const std::string& entry : copy.entries) {
    if (entry.empty()) return Error(ErrorCode::invalid_data, "an entry of its journal is empty");
    std::string_view rest = std::string_view(entry).substr(1);
    for (bool is_first = true; is_first || !rest.empty(); is_first = false) {
      const std::string_view part = rest.substr(0, most);
      rest.remove_prefix(part.size());
      if (bytes > 0 && bytes + part.size() + copied_fragment_head_bytes > most) VARPULIS_CHECK(send());
      bytes += part.size() + copied_fragment_head_bytes;
      message.fragments.push_back({.entry = message.next_entry,
                                   .kind = static_cast<std::uint8_t>(entry.front()),
                                   .is_first = is_first,
                                   .is_last = rest.empty(),
                                   .bytes = std::string(part)});
    }
    ++message.next_entry;
  }
  return send();
}

}  // namespace varpulis::cluster
