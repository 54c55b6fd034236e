#include "journal/sync_thread.h"

#include <algorithm>

namespace varpulis::journal {

SyncThread::SyncThread(Journal& journal, std::chrono::nanoseconds interval) : journal_(journal), interval_(interval), thread_([this] { run(); }), ahead_thread_([this] { run_ahead(); }) {}

SyncThread::~SyncThread() {
  {
    const MutexLock lock(mutex_);
    ends_ = true;
  }
  asked_.notify_one();
  ahead_asked_.notify_one();
  thread_.join();
  ahead_thread_.join();
}

void SyncThread::ask(Waiter& waiter) {
  {
    const MutexLock lock(mutex_);
    if (std::ranges::find(waiting_, &waiter) != waiting_.end()) return;
    waiting_.push_back(&waiter);
  }
  asked_.notify_one();
}

void SyncThread::forget(Waiter& waiter) {
  // The thread may be telling it.
  const MutexLock telling(telling_);
  const MutexLock lock(mutex_);
  std::erase(waiting_, &waiter);
  std::erase(served_, &waiter);
}

void SyncThread::run() {
  MutexLock lock(mutex_);
  for (;;) {
    asked_.wait(lock, [this]() VARPULIS_REQUIRES(mutex_) { return ends_ || !waiting_.empty(); });
    if (waiting_.empty()) return;
    served_ = std::exchange(waiting_, {});
    lock.unlock();
    // A failure is told by the journal itself, to all its callers.
    static_cast<void>(journal_.sync_entries());
    {
      const MutexLock telling(telling_);
      lock.lock();
      const std::vector<Waiter*> told = std::exchange(served_, {});
      lock.unlock();
      for (Waiter* const waiter : told) waiter->synced();
    }
    const bool lacks_ahead = journal_.lacks_ahead();
    lock.lock();
    if (lacks_ahead) {
      is_ahead_asked_ = true;
      ahead_asked_.notify_one();
    }
    if (interval_.count() > 0) asked_.wait_for(lock, interval_, [this]() VARPULIS_REQUIRES(mutex_) { return ends_; });
  }
}

void SyncThread::run_ahead() {
  MutexLock lock(mutex_);
  for (;;) {
    ahead_asked_.wait(lock, [this]() VARPULIS_REQUIRES(mutex_) { return ends_ || is_ahead_asked_; });
    if (ends_) return;
    is_ahead_asked_ = false;
    lock.unlock();
    // A failure is told by the journal itself, here too.
    static_cast<void>(journal_.make_ahead());
    lock.lock();
  }
}

}  // namespace varpulis::journal
