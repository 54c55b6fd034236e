#include "tenancy/writer.h"

namespace varpulis::tenancy {

Writer::Writer(std::unique_ptr<Store> store, const Contents& written, Show show)
    : store_(std::move(store)), show_(std::move(show)), written_(written), decided_(written), thread_([this] {
        run();
      }) {}

Writer::~Writer() {
  {
    const MutexLock lock(mutex_);
    ends_ = true;
  }
  came_.notify_one();
  thread_.join();
}

void Writer::add(Command command, Done done) {
  MutexLock lock(mutex_);
  if (waiting_.size() >= waiting_max) {
    lock.unlock();
    return done(
        Error(ErrorCode::unavailable,
              fmt::format("{} metadata changes are already waiting to be written. Hint: retry later", waiting_max)));
  }
  waiting_.push_back({.command = std::move(command), .done = std::move(done)});
  ++added_;
  came_.notify_one();
}

std::uint64_t Writer::drain() {
  MutexLock lock(mutex_);
  answered_.wait(lock, [this]() VARPULIS_REQUIRES(mutex_) { return done_ == added_; });
  return added_;
}

void Writer::run() {
  MutexLock lock(mutex_);
  for (;;) {
    came_.wait(lock, [this]() VARPULIS_REQUIRES(mutex_) { return !waiting_.empty() || ends_; });
    if (waiting_.empty()) return;
    std::vector<Waiting> commands;
    for (; !waiting_.empty() && commands.size() < transaction_commands_max; waiting_.pop_front()) {
      commands.push_back(std::move(waiting_.front()));
    }
    const std::size_t count = commands.size();
    lock.unlock();
    write(commands);
    commands.clear();  // what their answers hold may add commands as it goes
    lock.lock();
    done_ += count;
    answered_.notify_all();
  }
}

void Writer::write(const std::vector<Waiting>& commands) {
  std::vector<Result<std::vector<Change>>> decisions;
  std::vector<Change> all;
  for (const Waiting& each : commands) {
    const Result<std::vector<Change>>& changes = decisions.emplace_back(changes_of(each.command, decided_));
    if (!changes) continue;
    for (const Change& change : *changes) decided_.take(change);
    all.insert(all.end(), changes->begin(), changes->end());
  }
  const Result<void> written = store_->write(all);
  if (!written) decided_ = written_;
  bool has_failed = false;
  for (std::size_t i = 0; i < commands.size(); ++i) {
    const Result<std::vector<Change>>& changes = decisions[i];
    // A refusal behind a change that was not written may follow from that change, so it is not given.
    has_failed = has_failed || (changes && !written);
    if (changes && written) show_(*changes);
    commands[i].done(has_failed ? written : changes ? Result<void>() : changes.error());
  }
}

}  // namespace varpulis::tenancy
