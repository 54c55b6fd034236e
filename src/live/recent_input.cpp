#include "live/recent_input.h"

#include <cstring>

#include "live/message_batch.h"

namespace varpulis::live {
namespace {

constexpr std::size_t recent_entry_head_bytes = 1 + 2 * sizeof(std::uint64_t);

class BlockReader final : public journal::ProgramJournal::Reader {
 public:
  explicit BlockReader(RecentInput::Snapshot snapshot) : snapshot_(std::move(snapshot)) {}

  [[nodiscard]] Result<std::optional<journal::Entry>> next() override {
    if (at_ == snapshot_.entries.size()) return std::optional<journal::Entry>();
    journal::Entry entry = snapshot_.entries[at_];
    entry.number = ++at_;
    return std::optional(entry);
  }

 private:
  RecentInput::Snapshot snapshot_;
  std::size_t at_ = 0;
};

}  // namespace

RecentInput::~RecentInput() { used_ -= bytes(); }

std::size_t RecentInput::bytes() const {
  const MutexLock lock(mutex_);
  return bytes_;
}

void RecentInput::shrink_to(std::size_t bytes) {
  const MutexLock lock(mutex_);
  drop_beyond(bytes);
}

void RecentInput::drop_beyond(std::size_t bytes) {
  for (; bytes_ > bytes && !full_.empty(); full_.pop_front()) {
    bytes_ -= full_.front()->size();
    used_ -= full_.front()->size();
    has_dropped_ = true;
  }
}

Result<std::optional<std::uint64_t>> RecentInput::append_copy(const journal::Entry& entry) {
  const MutexLock lock(mutex_);
  // Only the last tick of a pause is kept, so that ticks do not push the events of a quiet program out.
  if (entry.kind == tick_entry) {
    last_tick_ = entry.bytes;
  } else {
    if (!last_tick_.empty()) add(tick_entry, entry.number, std::exchange(last_tick_, {}));
    add(entry.kind, entry.number, entry.bytes);
  }
  return std::optional<std::uint64_t>(1);
}

void RecentInput::add(std::uint8_t kind, std::uint64_t number, std::string_view bytes) {
  const std::uint64_t size = bytes.size(), whole = recent_entry_head_bytes + size;
  if (!open_.empty() && open_.size() + whole > block_bytes) {
    open_.shrink_to_fit();
    full_.push_back(std::make_shared<const std::string>(std::exchange(open_, {})));
  }
  open_ += static_cast<char>(kind);
  open_.append(reinterpret_cast<const char*>(&number), sizeof number);
  open_.append(reinterpret_cast<const char*>(&size), sizeof size);
  open_ += bytes;
  bytes_ += whole;
  used_ += whole;
  drop_beyond(bytes_max_);
}

Result<std::unique_ptr<journal::ProgramJournal::Reader>> RecentInput::read_from(std::uint64_t /*number*/) {
  return std::unique_ptr<Reader>(std::make_unique<BlockReader>(snapshot()));
}

RecentInput::Snapshot RecentInput::snapshot() const {
  Snapshot all;
  {
    const MutexLock lock(mutex_);
    all.blocks = full_;
    all.is_complete = !has_dropped_;
    all.blocks.push_back(std::make_shared<const std::string>(open_));
  }
  for (const std::shared_ptr<const std::string>& block : all.blocks) {
    for (std::string_view rest = *block; !rest.empty();) {
      std::uint64_t number = 0, size = 0;
      std::memcpy(&number, &rest[1], sizeof number);
      std::memcpy(&size, &rest[1 + sizeof number], sizeof size);
      all.entries.push_back({.program = 1,
                             .number = number,
                             .kind = static_cast<std::uint8_t>(rest.front()),
                             .bytes = rest.substr(recent_entry_head_bytes, size)});
      rest.remove_prefix(recent_entry_head_bytes + size);
    }
  }
  all.is_complete = all.is_complete && (all.entries.empty() || all.entries.front().number <= 1);
  return all;
}

}  // namespace varpulis::live
