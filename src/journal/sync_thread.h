#pragma once
// The disk takes its time, and the appending thread has other work meanwhile.
#include <condition_variable>
#include <thread>
#include <vector>

#include "base/mutex.h"
#include "journal/journal.h"

namespace varpulis::journal {

/// Syncs a journal beside the threads that append to it: what came while one sync went on has the next one together.
class SyncThread {
 public:
  /// Waits for a sync. Called on the thread, must not block.
  class Waiter {
   public:
    /// More is on the disk, see Journal::durable(); or that has failed, and Journal::append() tells why.
    virtual void synced() = 0;

   protected:
    ~Waiter() = default;
  };

  /// `journal` outlives the thread. What is appended within `interval` after a sync waits for the same next one.
  explicit SyncThread(Journal& journal, std::chrono::nanoseconds interval = {});
  ~SyncThread();  // after the syncs that were asked for
  SyncThread(const SyncThread&) = delete;
  SyncThread& operator=(const SyncThread&) = delete;

  /// What was appended before goes to the disk soon; then the waiter is told, once.
  void ask(Waiter& waiter);
  /// From now on it is not told anything.
  void forget(Waiter& waiter);

 private:
  void run();
  void run_ahead();

  Journal& journal_;
  std::chrono::nanoseconds interval_;
  Mutex mutex_;
  Mutex telling_;  // taken before mutex_
  std::condition_variable asked_;
  std::vector<Waiter*> waiting_ VARPULIS_GUARDED_BY(mutex_);  // for the next sync
  std::vector<Waiter*> served_ VARPULIS_GUARDED_BY(mutex_);   // by the one that goes on
  std::condition_variable ahead_asked_;
  bool is_ahead_asked_ VARPULIS_GUARDED_BY(mutex_) = false;
  bool ends_ VARPULIS_GUARDED_BY(mutex_) = false;
  // Last: they use the rest.
  std::thread thread_;
  std::thread ahead_thread_;  // makes the next file of the journal, which takes several syncs
};

}  // namespace varpulis::journal
