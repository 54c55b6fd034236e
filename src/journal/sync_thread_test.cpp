#include "journal/sync_thread.h"

#include <gtest/gtest.h>

#include "base/mutex.h"
#include "journal/testing/memory_disk.h"

namespace varpulis::journal {
namespace {

/// Counts what it is told.
class Told final : public SyncThread::Waiter {
 public:
  void synced() override {
    const MutexLock lock(mutex_);
    ++count_;
    came_.notify_all();
  }
  void wait_for(int count) {
    MutexLock lock(mutex_);
    came_.wait(lock, [&]() VARPULIS_REQUIRES(mutex_) { return count_ >= count; });
  }
  [[nodiscard]] int count() {
    const MutexLock lock(mutex_);
    return count_;
  }

 private:
  Mutex mutex_;
  std::condition_variable came_;
  int count_ VARPULIS_GUARDED_BY(mutex_) = 0;
};

std::uint64_t append(Journal& journal, std::string_view text) { return (*journal.append(1, 0, std::span(&text, 1)))->place; }

TEST(SyncThread, tells_once_that_what_was_appended_is_on_the_disk) {
  testing::MemoryDisk disk{1};
  const std::unique_ptr<Journal> journal = Journal::open(disk, "state", {}).value();
  Told one, other;
  SyncThread thread(*journal);
  for (int i = 1; i <= 50; ++i) {
    const std::uint64_t place = append(*journal, "entry");
    thread.ask(one);
    thread.ask(one);
    thread.ask(other);
    one.wait_for(i);
    other.wait_for(i);
    EXPECT_GT(journal->durable(), place);
  }
  EXPECT_GE(one.count(), 50);
  EXPECT_LE(one.count(), 100);  // a second call that comes during a sync asks for another one
}

TEST(SyncThread, syncs_what_was_asked_for_before_it_ends_and_tells_nobody_who_left) {
  testing::MemoryDisk disk{1};
  const std::unique_ptr<Journal> journal = Journal::open(disk, "state", {}).value();
  Told told, gone;
  std::uint64_t place = 0;
  {
    SyncThread thread(*journal, std::chrono::milliseconds(1));
    thread.ask(gone);
    gone.wait_for(1);
    place = append(*journal, "entry");
    thread.ask(gone);
    thread.ask(told);
    thread.forget(gone);
  }
  EXPECT_EQ(told.count(), 1);
  EXPECT_GT(journal->durable(), place);
  EXPECT_LE(gone.count(), 2);
}

TEST(SyncThread, tells_of_a_failure_too) {
  testing::MemoryDisk disk{1};
  const std::unique_ptr<Journal> journal = Journal::open(disk, "state", {}).value();
  Told told;
  append(*journal, "entry");
  disk.fail_after(1);
  SyncThread thread(*journal);
  thread.ask(told);
  told.wait_for(1);
  EXPECT_FALSE(journal->check().ok());
}

}  // namespace
}  // namespace varpulis::journal
