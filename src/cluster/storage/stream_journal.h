#pragma once
// The journal of a program whose state survives its machine: an entry is durable when the stream has it.
//
// The journal on the machine's disk has the entries, too, and serves all reading. It is never trusted after the run: the
// next one begins with a takeover.
#include <atomic>
#include <deque>

#include "base/mutex.h"
#include "cluster/storage/takeover.h"
#include "hosting/replica.h"

namespace varpulis::cluster {

/// Of one generation. Any thread.
class StreamJournal final : public hosting::Replica, public std::enable_shared_from_this<StreamJournal> {
 public:
  /// `storage` outlives it. `failed` is called once check() fails, and must not wait.
  StreamJournal(const Storage& storage, std::string state, std::function<void()> failed)
      : storage_(storage), state_(std::move(state)), failed_(std::move(failed)) {}

  /// Before the first entry; a standby has the journal earlier.
  void begin(const Claim& claim);

  [[nodiscard]] std::unique_ptr<journal::ProgramJournal> journal_over(std::unique_ptr<journal::ProgramJournal> local,
                                                                      std::function<void()> wake) override;
  [[nodiscard]] Result<void> keep(const hosting::KeptCheckpoint& checkpoint) override;
  [[nodiscard]] bool accepts_increments() const override { return allows_increments_; }
  /// As Task::allows_increments.
  void allow_increments(bool allows) { allows_increments_ = allows; }

  /// Waits until the stream has all entries.
  [[nodiscard]] Result<void> sync();
  /// Ends it for good, and every wait for it.
  void fail(const Error& cause);
  [[nodiscard]] Result<void> check() const;
  /// While the stream is nearly full it takes no entries, and keeps only what the newest checkpoint needs.
  void set_full(bool is_full);
  /// For how many ns the message on its way has had no answer.
  [[nodiscard]] std::int64_t wait() const;

 private:
  class Part;
  using Waiter = journal::ProgramJournal::Waiter;
  struct Names {
    NamedCheckpoint newest, before;
    std::uint64_t version = 0;
  };
  struct Flight {
    Stream::Publication publication;
    std::uint64_t begun_entry = 0;  // the first that begins in it; 0: none does
    std::uint64_t next_entry = 0;
    Names names;
    std::int64_t since = 0;
  };

  void add(std::uint64_t number, std::uint8_t kind, std::string_view bytes);
  /// Unless a message is on its way.
  void send() VARPULIS_REQUIRES(mutex_);
  void publish() VARPULIS_REQUIRES(mutex_);
  void take_answer(const Result<std::uint64_t>& sequence);
  void note_stored(std::uint64_t sequence) VARPULIS_REQUIRES(mutex_);
  void tell_waiters(bool wakes_program);
  /// Gives the store that has it.
  [[nodiscard]] Result<std::unique_ptr<journal::ObjectStore>> write_object(const NamedCheckpoint& name,
                                                                           const hosting::KeptCheckpoint& checkpoint);
  /// Removes the checkpoint before the newest one, which is only read where that is damaged.
  void give_up_fallback(journal::ObjectStore& store);
  [[nodiscard]] Result<void> keep_or_fail(const hosting::KeptCheckpoint& checkpoint);

  const Storage& storage_;
  const std::string state_;
  const std::function<void()> failed_;
  std::atomic<bool> allows_increments_ = false;

  Mutex telling_;  // held while waiters are called; taken before mutex_
  std::function<void()> wake_ VARPULIS_GUARDED_BY(telling_);

  mutable Mutex mutex_;
  Claim claim_ VARPULIS_GUARDED_BY(mutex_);
  std::optional<Error> failure_ VARPULIS_GUARDED_BY(mutex_);
  bool is_full_ VARPULIS_GUARDED_BY(mutex_) = false;
  std::deque<Fragment> waiting_ VARPULIS_GUARDED_BY(mutex_);
  std::optional<Flight> flight_ VARPULIS_GUARDED_BY(mutex_);
  std::uint64_t messages_ VARPULIS_GUARDED_BY(mutex_) = 0, checkpoints_ VARPULIS_GUARDED_BY(mutex_) = 0;
  std::uint64_t appended_ VARPULIS_GUARDED_BY(mutex_) = 0, durable_ VARPULIS_GUARDED_BY(mutex_) = 0;  // entries
  Names names_ VARPULIS_GUARDED_BY(mutex_), stored_names_ VARPULIS_GUARDED_BY(mutex_);
  /// Entries, and the sequences of the messages in which they begin; from the newest checkpoint on.
  std::deque<std::pair<std::uint64_t, std::uint64_t>> marks_ VARPULIS_GUARDED_BY(mutex_);
  std::vector<std::pair<Waiter*, std::uint64_t>> waiters_ VARPULIS_GUARDED_BY(mutex_);  // and for which entry
  std::vector<std::shared_ptr<Signal>> sleepers_ VARPULIS_GUARDED_BY(mutex_);
};

}  // namespace varpulis::cluster
