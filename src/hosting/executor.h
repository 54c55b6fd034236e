#pragma once
// A few threads for thousands of programs.
#include <array>
#include <condition_variable>
#include <cstdint>
#include <deque>
#include <optional>
#include <set>
#include <thread>
#include <vector>

#include "base/clock.h"
#include "base/mutex.h"

namespace varpulis::hosting {

/// Runs tasks as they have something to do, and shares the time among the groups that they belong to. A task that waits costs memory, and no thread.
class Executor {
 public:
  class Task;
  /// Tasks that share one portion of the time, however many they are. Outlives them.
  class Group {
   public:
    Group() = default;
    Group(const Group&) = delete;
    Group& operator=(const Group&) = delete;

   private:
    friend class Executor;
    std::int64_t used_ = 0;      // ns; the group that has used least comes first
    std::size_t running_ = 0;    // tasks
    std::deque<Task*> ready_;
    std::int64_t beyond_ = 0;    // ns used lately beyond modest_share
    std::int64_t noted_ = 0;     // when
    std::size_t lane_ = 0;
    std::int64_t borrows_from_ = INT64_MIN;  // not before, its tasks get threads that run_here() lends
  };
  enum class State : std::uint8_t { idle, queued, running, running_and_woken, leaving, gone };
  /// Runs on one thread at a time.
  class Task {
   public:
    explicit Task(Group& group) : group_(group) {}
    Task(const Task&) = delete;
    Task& operator=(const Task&) = delete;
    /// When it has something to do next, as Clock::now(); none: after the next wake().
    using Next = std::optional<std::int64_t>;
    static constexpr std::int64_t at_once = INT64_MIN;
    /// Works for some milliseconds at most, so that others get their turn.
    virtual Next run() = 0;
    /// The same on a thread that has other duties: it waits for nothing, and leaves what may take long to run().
    virtual Next run_briefly() { return at_once; }

   protected:
    virtual ~Task() = default;

   private:
    friend class Executor;
    Group& group_;
    State state_ = State::idle;
    std::optional<std::int64_t> alarm_;
  };

  struct Options {
    std::size_t threads = 1;
    std::size_t threads_of_group = 1;  // one group gets so many at a time at most, so that others need not wait for it
    /// More threads, of low priority, for groups that use much: these get what others leave, at any moment. 0: all are alike.
    std::size_t threads_behind = 0;
  };
  /// `clock` outlives the executor.
  Executor(Clock& clock, const Options& options);
  ~Executor();  // after what the tasks do at the moment
  Executor(const Executor&) = delete;
  Executor& operator=(const Executor&) = delete;

  /// The task has something to do. Any thread.
  void wake(Task& task);
  /// Likewise; if the task is idle it runs on this thread, which saves two threads a wake-up. A group whose task
  /// keeps the thread for long gets none for a while.
  void run_here(Task& task);
  /// Afterwards the task is not run any more. Not from within the task.
  void remove(Task& task);

 private:
  struct Lane {
    std::condition_variable came;
    std::set<std::pair<std::int64_t, Group*>> ready;  // groups that have a task to run, and may
    std::int64_t least = 0;                           // what the last group had used that got a thread
    bool has_free_thread = false;                     // one ends a run, and takes the next task without being woken
  };

  void work(std::size_t lane);
  void wait(std::size_t lane, MutexLock& lock) VARPULIS_REQUIRES(mutex_);
  void note_wake(Task& task) VARPULIS_REQUIRES(mutex_);
  void end_run(Task& task, Task::Next next, std::int64_t begun, std::int64_t ended) VARPULIS_REQUIRES(mutex_);
  [[nodiscard]] bool is_watched(std::int64_t alarm) const VARPULIS_REQUIRES(mutex_);
  void note_use(Group& group, std::int64_t begun, std::int64_t now) const;
  void queue(Task& task) VARPULIS_REQUIRES(mutex_);
  void set_alarm(Task& task, std::optional<std::int64_t> moment) VARPULIS_REQUIRES(mutex_);
  void ring_alarms() VARPULIS_REQUIRES(mutex_);
  [[nodiscard]] Task* take_next(Lane& lane) VARPULIS_REQUIRES(mutex_);
  /// Changes a group, whose place in the order may follow from it.
  template <typename Change>
  void change(Group& group, Change change) VARPULIS_REQUIRES(mutex_);

  Clock& clock_;
  const Options options_;
  Mutex mutex_;
  std::condition_variable gone_;
  std::array<Lane, 2>
      lanes_;  // the second one is that of the threads behind; changed with mutex_ held, as are groups and tasks
  std::set<std::pair<std::int64_t, Task*>> alarms_ VARPULIS_GUARDED_BY(mutex_);
  std::multiset<std::int64_t> watches_ VARPULIS_GUARDED_BY(mutex_);  // when waiting threads look at the alarms again
  bool ends_ VARPULIS_GUARDED_BY(mutex_) = false;
  std::vector<std::thread> threads_;
};

}  // namespace varpulis::hosting
