#include "live/recent_input.h"

#include <cstring>

#include "live/message_batch.h"

namespace varpulis::live {
namespace {

class BlockReader final : public journal::ProgramJournal::Reader {
 public:
  explicit BlockReader(std::deque<std::shared_ptr<const std::string>> blocks) : blocks_(std::move(blocks)) {}

  [[nodiscard]] Result<std::optional<journal::Entry>> next() override {
    for (; !blocks_.empty() && at_ == blocks_.front()->size(); at_ = 0) blocks_.pop_front();
    if (blocks_.empty()) return std::optional<journal::Entry>();
    const std::string_view rest = std::string_view(*blocks_.front()).substr(at_);
    std::uint64_t size = 0;
    std::memcpy(&size, &rest[1], sizeof size);
    at_ += 1 + sizeof size + size;
    return std::optional(journal::Entry{.program = 1,
                                        .number = ++number_,
                                        .kind = static_cast<std::uint8_t>(rest.front()),
                                        .bytes = rest.substr(1 + sizeof size, size)});
  }

 private:
  std::deque<std::shared_ptr<const std::string>> blocks_;
  std::size_t at_ = 0;
  std::uint64_t number_ = 0;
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
  }
}

Result<std::optional<std::uint64_t>> RecentInput::append(std::uint8_t kind, std::string_view bytes) {
  // Ticks are no events, and would push those of a quiet program out.
  if (kind == tick_entry) return std::optional<std::uint64_t>(1);
  const std::uint64_t size = bytes.size(), whole = 1 + sizeof size + size;
  const MutexLock lock(mutex_);
  if (!open_.empty() && open_.size() + whole > block_bytes) {
    open_.shrink_to_fit();
    full_.push_back(std::make_shared<const std::string>(std::exchange(open_, {})));
  }
  open_ += static_cast<char>(kind);
  open_.append(reinterpret_cast<const char*>(&size), sizeof size);
  open_ += bytes;
  bytes_ += whole;
  used_ += whole;
  drop_beyond(bytes_max_);
  return std::optional<std::uint64_t>(1);
}

Result<std::unique_ptr<journal::ProgramJournal::Reader>> RecentInput::read_from(std::uint64_t /*number*/) {
  const MutexLock lock(mutex_);
  std::deque<std::shared_ptr<const std::string>> blocks = full_;
  blocks.push_back(std::make_shared<const std::string>(open_));
  return std::unique_ptr<Reader>(std::make_unique<BlockReader>(std::move(blocks)));
}

}  // namespace varpulis::live
