#include "cluster/storage/stream_journal.h"

#include "base/hinted_message.h"
#include "cluster/storage/checkpoint_objects.h"

namespace varpulis::cluster {

class StreamJournal::Part final : public journal::ProgramJournal {
 public:
  Part(std::shared_ptr<StreamJournal> shared, std::unique_ptr<ProgramJournal> local)
      : shared_(std::move(shared)), local_(std::move(local)) {}
  ~Part() override {
    const MutexLock telling(shared_->telling_);
    shared_->wake_ = nullptr;
  }

  Result<std::optional<std::uint64_t>> append(std::uint8_t kind, std::string_view bytes) override {
    VARPULIS_CHECK(shared_->check());
    if (is_full()) return std::optional<std::uint64_t>();
    const MutexLock appending(appending_);
    VARPULIS_TRY(const std::optional<std::uint64_t> number, local_->append(kind, bytes));
    if (number) shared_->add(*number, kind, bytes);
    return number;
  }
  [[nodiscard]] std::uint64_t next_number() const override { return local_->next_number(); }

  std::uint64_t durable_up_to() override {
    const MutexLock lock(shared_->mutex_);
    return shared_->durable_;
  }
  Result<void> sync() override { return shared_->sync(); }
  Result<void> sync_soon(Waiter& waiter) override {
    {
      const MutexLock lock(shared_->mutex_);
      std::erase_if(shared_->waiters_, [&waiter](const auto& each) { return each.first == &waiter; });
      shared_->waiters_.emplace_back(&waiter, shared_->appended_);
    }
    return write();
  }
  void forget(Waiter& waiter) override {
    const MutexLock telling(shared_->telling_);
    const MutexLock lock(shared_->mutex_);
    std::erase_if(shared_->waiters_, [&waiter](const auto& each) { return each.first == &waiter; });
  }
  Result<void> write() override {
    {
      const MutexLock lock(shared_->mutex_);
      shared_->send();
    }
    return local_->write();
  }

  [[nodiscard]] bool is_fenced() const override { return !shared_->check() || local_->is_fenced(); }
  [[nodiscard]] Result<void> check() const override {
    VARPULIS_CHECK(shared_->check());
    return local_->check();
  }
  Result<std::unique_ptr<Reader>> read_from(std::uint64_t number) override { return local_->read_from(number); }
  Result<void> cover_up_to(std::uint64_t number) override { return local_->cover_up_to(number); }
  [[nodiscard]] bool needs_room() const override { return is_full() || local_->needs_room(); }
  [[nodiscard]] std::string where() const override { return is_full() ? "JetStream" : local_->where(); }

 private:
  [[nodiscard]] bool is_full() const {
    const MutexLock lock(shared_->mutex_);
    return shared_->is_full_;
  }

  const std::shared_ptr<StreamJournal> shared_;
  const std::unique_ptr<ProgramJournal> local_;
  Mutex appending_;  // so that both journals get the entries in one order
};

std::unique_ptr<journal::ProgramJournal> StreamJournal::journal_over(std::unique_ptr<journal::ProgramJournal> local,
                                                                     std::function<void()> wake) {
  const MutexLock telling(telling_);
  wake_ = std::move(wake);
  return std::make_unique<Part>(shared_from_this(), std::move(local));
}

void StreamJournal::begin(const Claim& claim) {
  const MutexLock lock(mutex_);
  claim_ = claim;
  appended_ = durable_ = claim.next_entry - 1;
  names_ = stored_names_ = {.newest = claim.newest, .before = claim.before};
  marks_.emplace_back(claim.newest.first_entry, claim.newest.sequence);
}

Result<void> StreamJournal::check() const {
  const MutexLock lock(mutex_);
  return failure_ ? *failure_ : Result<void>();
}

void StreamJournal::fail(const Error& cause) {
  {
    const MutexLock lock(mutex_);
    if (failure_) return;
    failure_ = Error(ErrorCode::unavailable, cause.message());
    waiting_.clear();
  }
  tell_waiters(true);
  failed_();
}

void StreamJournal::add(std::uint64_t number, std::uint8_t kind, std::string_view bytes) {
  MutexLock lock(mutex_);
  if (claim_.sequence == 0 || number != appended_ + 1) {
    lock.unlock();
    return fail(Error(ErrorCode::unavailable,
                      "the local journal has diverged from the journal in JetStream. Hint: pause and resume the "
                      "pipeline to reload its state from JetStream"));
  }
  appended_ = number;
  const std::size_t most = storage_.stream.payload_bytes_max();
  for (bool is_first = true; is_first || !bytes.empty(); is_first = false) {
    const std::string_view part = bytes.substr(0, most);
    bytes.remove_prefix(part.size());
    waiting_.push_back(
        {.entry = number, .kind = kind, .is_first = is_first, .is_last = bytes.empty(), .bytes = std::string(part)});
  }
}

void StreamJournal::send() {
  constexpr std::size_t fragment_head_bytes = 24;
  if (flight_ || failure_ || (waiting_.empty() && names_.version == stored_names_.version)) return;
  JournalMessage message{.form = form_naming(names_.newest, names_.before),
                         .claim = claim_.sequence,
                         .number = ++messages_,
                         .newest = names_.newest,
                         .before = names_.before,
                         .next_entry = durable_ + 1};
  std::uint64_t begun_entry = 0;
  for (std::size_t bytes = 0; !waiting_.empty(); waiting_.pop_front()) {
    Fragment& next = waiting_.front();
    bytes += next.bytes.size() + fragment_head_bytes;
    if (bytes > storage_.stream.payload_bytes_max() && !message.fragments.empty()) break;
    if (next.is_first && begun_entry == 0) begun_entry = next.entry;
    if (next.is_last) message.next_entry = next.entry + 1;
    message.fragments.push_back(std::move(next));
  }
  flight_ = Flight{.publication = publication_of(state_, message),
                   .begun_entry = begun_entry,
                   .next_entry = message.next_entry,
                   .names = names_,
                   .since = storage_.scheduler.now()};
  publish();
}

void StreamJournal::publish() {
  storage_.stream.publish(flight_->publication, [own = shared_from_this()](const Result<std::uint64_t>& sequence) {
    own->take_answer(sequence);
  });
}

void StreamJournal::take_answer(const Result<std::uint64_t>& sequence) {
  // Later the stream might not know a repeated message any more.
  constexpr std::int64_t repetition_time = Stream::duplicate_window / 2;
  MutexLock lock(mutex_);
  if (failure_) return;
  if (sequence) {
    note_stored(*sequence);
    send();
    lock.unlock();
    return tell_waiters(false);
  }
  const bool is_fenced = sequence.error().code() == ErrorCode::already_exists;
  if (!is_fenced && storage_.scheduler.now() - flight_->since < repetition_time) return publish();
  lock.unlock();
  fail(Error(ErrorCode::unavailable,
             is_fenced
                 ? "another worker has taken over the journal, so the pipeline stops on this worker. Hint: run "
                   "`varpulis cluster status` to see where the pipeline runs now"
                 : with_default_hint("journal writes have been failing for a minute: " + sequence.error().message(),
                                     "check JetStream in `varpulis cluster status`")));
}

void StreamJournal::note_stored(std::uint64_t sequence) {
  const Flight stored = *std::exchange(flight_, std::nullopt);
  durable_ = stored.next_entry - 1;
  if (stored.begun_entry > 0) marks_.emplace_back(stored.begun_entry, sequence);
  // Where this fails, the next checkpoint purges the same, and more.
  if (const std::uint64_t needed = stored.names.before.sequence; needed > stored_names_.before.sequence)
    storage_.stream.purge(entries_subject(state_), needed, [](const Result<void>& /*purged*/) {});
  stored_names_ = stored.names;
}

void StreamJournal::tell_waiters(bool wakes_program) {
  const MutexLock telling(telling_);
  std::vector<std::pair<Waiter*, std::uint64_t>> waiters;
  {
    const MutexLock lock(mutex_);
    waiters = waiters_;
    std::erase_if(waiters_, [durable = durable_](const auto& each) { return each.second <= durable; });
    for (const std::shared_ptr<Signal>& sleeper : std::exchange(sleepers_, {})) sleeper->raise();
  }
  for (const auto& [waiter, entry] : waiters) waiter->synced();
  if (wakes_program && wake_) wake_();
}

Result<void> StreamJournal::sync() {
  const std::shared_ptr<Signal> answered = storage_.scheduler.signal();
  MutexLock lock(mutex_);
  const std::uint64_t entry = appended_, names = names_.version;
  for (send(); !failure_ && (durable_ < entry || stored_names_.version < names);) {
    sleepers_.push_back(answered);
    lock.unlock();
    answered->wait(ns_per_hour);
    lock.lock();
  }
  return failure_ ? *failure_ : Result<void>();
}

std::int64_t StreamJournal::wait() const {
  const MutexLock lock(mutex_);
  return flight_ && !failure_ ? storage_.scheduler.now() - flight_->since : 0;
}

void StreamJournal::set_full(bool is_full) {
  {
    const MutexLock lock(mutex_);
    if (std::exchange(is_full_, is_full) == is_full) return;
    if (is_full && names_.before != names_.newest) {
      names_ = {.newest = names_.newest, .before = names_.newest, .version = names_.version + 1};
      send();
    }
  }
  tell_waiters(true);
}

Result<void> StreamJournal::keep(const hosting::KeptCheckpoint& checkpoint) {
  const Result<void> kept = keep_or_fail(checkpoint);
  if (!kept) fail(kept.error());
  return check();
}

Result<std::unique_ptr<journal::ObjectStore>> StreamJournal::write_object(const NamedCheckpoint& name,
                                                                          const hosting::KeptCheckpoint& checkpoint) {
  constexpr std::int64_t store_patience = 20 * ns_per_s;
  for (const std::int64_t end = storage_.scheduler.now() + store_patience;; storage_.scheduler.pause(ns_per_s / 2)) {
    VARPULIS_CHECK(check());
    Result<std::unique_ptr<journal::ObjectStore>> store = storage_.open_store(state_);
    Result<void> written = store ? write_checkpoint(**store, name, checkpoint) : store.error();
    if (written) return store;
    // Old checkpoints go when a new one counts, which a full store would keep from ever happening.
    if (store && written.error().code() == ErrorCode::limit_exceeded) give_up_fallback(**store);
    if (storage_.scheduler.now() >= end)
      return std::move(written).error().during("saving a checkpoint to the checkpoint store");
  }
}

void StreamJournal::give_up_fallback(journal::ObjectStore& store) {
  MutexLock lock(mutex_);
  const NamedCheckpoint newest = stored_names_.newest;
  lock.unlock();
  static_cast<void>(remove_old_checkpoints(store, newest, newest));
}

Result<void> StreamJournal::keep_or_fail(const hosting::KeptCheckpoint& checkpoint) {
  NamedCheckpoint name{.first_entry = checkpoint.first_entry};
  {
    const MutexLock lock(mutex_);
    name.generation = claim_.generation;
    name.count = ++checkpoints_;
    if (checkpoint.is_increment) name.base = names_.newest.full().count;
  }
  VARPULIS_TRY(const std::unique_ptr<journal::ObjectStore> store, write_object(name, checkpoint));
  // The checkpoint may point at entries that wait, such as receipts.
  VARPULIS_CHECK(sync());
  NamedCheckpoint before;
  {
    const MutexLock lock(mutex_);
    while (marks_.size() > 1 && marks_[1].first <= name.first_entry) marks_.pop_front();
    if (marks_.empty() || marks_.front().first > name.first_entry ||
        name.first_entry > std::max<std::uint64_t>(durable_, 1))
      return Error(ErrorCode::unavailable,
                   "the local checkpoint does not match the journal in JetStream. Hint: pause and resume the pipeline "
                   "to reload its state from JetStream");
    name.sequence = marks_.front().second;
    // The fallback must not depend on the same base.
    const NamedCheckpoint fallback = checkpoint.is_increment ? names_.before : names_.newest;
    before = is_full_ ? name : fallback;
    names_ = {.newest = name, .before = before, .version = names_.version + 1};
  }
  VARPULIS_CHECK(sync());
  // What stays goes with the next one.
  static_cast<void>(remove_old_checkpoints(*store, name, before));
  return {};
}

}  // namespace varpulis::cluster
