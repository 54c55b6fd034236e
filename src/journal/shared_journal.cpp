#include "journal/shared_journal.h"

#include <atomic>
#include <deque>

namespace varpulis::journal {

/// The right of one Part to change the entries of its program.
struct SharedJournal::Owner {
  Mutex mutex;  // held while the Part changes them, so that none of its changes comes after the fence
  std::atomic<bool> is_fenced = false;
};

class SharedJournal::Part final : public ProgramJournal {
 public:
  Part(Journal& journal, SyncThread* syncs, std::uint32_t program, std::shared_ptr<Owner> owner)
      : journal_(journal),
        syncs_(syncs),
        program_(program),
        owner_(std::move(owner)),
        durable_(journal.next_number(program) - 1) {}

  Result<std::optional<std::uint64_t>> append(std::uint8_t kind, std::string_view bytes) override {
    const MutexLock changing(owner_->mutex);
    if (is_fenced()) return fenced();
    VARPULIS_TRY(const std::optional<Journal::Appended> appended,
                 journal_.append(program_, kind, std::span(&bytes, 1)));
    if (!appended) return std::optional<std::uint64_t>();
    const MutexLock lock(mutex_);
    note_durable();
    unsynced_.push_back(*appended);
    return std::optional(appended->number);
  }
  [[nodiscard]] std::uint64_t next_number() const override { return journal_.next_number(program_); }

  std::uint64_t durable_up_to() override {
    const MutexLock lock(mutex_);
    note_durable();
    return durable_;
  }
  Result<void> sync() override { return journal_.sync(); }
  Result<void> sync_soon(Waiter& waiter) override {
    if (syncs_ == nullptr) return sync();
    syncs_->ask(waiter);
    return {};
  }
  void forget(Waiter& waiter) override {
    if (syncs_ != nullptr) syncs_->forget(waiter);
  }
  Result<void> write() override { return journal_.write(); }

  [[nodiscard]] bool is_fenced() const override { return owner_->is_fenced; }
  [[nodiscard]] Result<void> check() const override { return is_fenced() ? fenced() : journal_.check(); }

  Result<std::unique_ptr<Reader>> read_from(std::uint64_t number) override {
    VARPULIS_TRY(Journal::Reader reader, journal_.read(program_, number));
    return std::unique_ptr<Reader>(std::make_unique<FileReader>(std::move(reader)));
  }

  Result<void> cover_up_to(std::uint64_t number) override {
    const MutexLock changing(owner_->mutex);
    return is_fenced() ? fenced() : journal_.release(program_, number);
  }
  [[nodiscard]] bool needs_room() const override { return journal_.room_needed(); }
  [[nodiscard]] std::string where() const override { return journal_.folder(); }

 private:
  class FileReader final : public Reader {
   public:
    explicit FileReader(Journal::Reader reader) : reader_(std::move(reader)) {}
    Result<std::optional<Entry>> next() override { return reader_.next(); }

   private:
    Journal::Reader reader_;
  };

  [[nodiscard]] static Error fenced() {
    return {ErrorCode::unavailable,
            "another instance of the pipeline took over the journal; this instance is stopping. Hint: this is expected "
            "after a restart or move; check with `varpulis status` that the pipeline is running"};
  }
  void note_durable() VARPULIS_REQUIRES(mutex_) {
    for (; !unsynced_.empty() && unsynced_.front().place < journal_.durable(); unsynced_.pop_front())
      durable_ = unsynced_.front().number;
  }

  Journal& journal_;
  SyncThread* syncs_;
  std::uint32_t program_;
  std::shared_ptr<Owner> owner_;
  Mutex mutex_;
  std::uint64_t durable_ VARPULIS_GUARDED_BY(mutex_);
  std::deque<Journal::Appended> unsynced_ VARPULIS_GUARDED_BY(mutex_);
};

std::unique_ptr<ProgramJournal> SharedJournal::take(std::uint32_t program) {
  const auto owner = std::make_shared<Owner>();
  const MutexLock lock(mutex_);
  if (const std::shared_ptr<Owner> before = std::exchange(owners_[program], owner).lock()) {
    const MutexLock changing(before->mutex);
    before->is_fenced = true;
    // The successor counts all that is there as durable. A sync that fails makes its check() fail.
    static_cast<void>(journal_.sync());
  }
  return std::make_unique<Part>(journal_, syncs_, program, owner);
}

}  // namespace varpulis::journal
