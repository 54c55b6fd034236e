#pragma once
// The last messages that a program has read, in memory and as they came: to try rules on, and to ask why one did not match.
#include <atomic>
#include <deque>
#include <memory>
#include <string>
#include <vector>

#include "base/mutex.h"
#include "journal/program_journal.h"

namespace varpulis::live {

/// For Intake::Options::recording: it never lacks room, since the oldest messages go. Any thread.
class RecentInput final : public journal::ProgramJournal {
 public:
  static constexpr std::size_t block_bytes = std::size_t{64} << 10U;  // what goes at a time

  /// `used` counts the bytes of many of these, and outlives it.
  RecentInput(std::size_t bytes_max, std::atomic<std::size_t>& used) : bytes_max_(bytes_max), used_(used) {}
  ~RecentInput() override;

  [[nodiscard]] std::size_t bytes() const;
  /// The oldest messages go, until it has no more than that, or a last block.
  void shrink_to(std::size_t bytes);

  struct Snapshot {
    std::deque<std::shared_ptr<const std::string>> blocks;
    std::vector<journal::Entry> entries;  // views into `blocks`, with their original numbers
    bool is_complete = true;              // they begin with the pipeline's first input
  };
  [[nodiscard]] Snapshot snapshot() const;

  [[nodiscard]] Result<std::optional<std::uint64_t>> append(std::uint8_t kind, std::string_view bytes) override {
    return append_copy({.kind = kind, .bytes = bytes});
  }
  [[nodiscard]] Result<std::optional<std::uint64_t>> append_copy(const journal::Entry& entry) override;
  /// Gives all that it has now, numbered from 1.
  [[nodiscard]] Result<std::unique_ptr<Reader>> read_from(std::uint64_t number) override;
  [[nodiscard]] std::uint64_t next_number() const override { return 1; }
  [[nodiscard]] std::uint64_t durable_up_to() override { return 0; }
  [[nodiscard]] Result<void> sync() override { return {}; }
  [[nodiscard]] Result<void> sync_soon(Waiter& /*waiter*/) override { return {}; }
  void forget(Waiter& /*waiter*/) override {}
  [[nodiscard]] Result<void> write() override { return {}; }
  [[nodiscard]] bool is_fenced() const override { return false; }
  [[nodiscard]] Result<void> check() const override { return {}; }
  [[nodiscard]] Result<void> cover_up_to(std::uint64_t /*number*/) override { return {}; }
  [[nodiscard]] bool needs_room() const override { return false; }
  [[nodiscard]] std::string where() const override { return "memory"; }

 private:
  void drop_beyond(std::size_t bytes) VARPULIS_REQUIRES(mutex_);
  void add(std::uint8_t kind, std::uint64_t number, std::string_view bytes) VARPULIS_REQUIRES(mutex_);

  const std::size_t bytes_max_;
  std::atomic<std::size_t>& used_;
  mutable Mutex mutex_;
  std::deque<std::shared_ptr<const std::string>> full_ VARPULIS_GUARDED_BY(mutex_);  // readers share them
  std::string open_ VARPULIS_GUARDED_BY(mutex_);  // entries: kind (1 byte), number (8), size (8), bytes
  std::size_t bytes_ VARPULIS_GUARDED_BY(mutex_) = 0;
  std::string last_tick_ VARPULIS_GUARDED_BY(mutex_);  // since the last other entry
  bool has_dropped_ VARPULIS_GUARDED_BY(mutex_) = false;
};

}  // namespace varpulis::live
