#pragma once
#include <condition_variable>
#include <functional>
#include <list>
#include <memory>
#include <thread>
#include <vector>

#include "base/mutex.h"

namespace varpulis::os {

/// Runs tasks in the order of submission. A thread that waits for a task runs tasks meanwhile, so tasks may wait for
/// tasks that they submit, and a pool of one thread starts none. Threads start when there is work for them.
class ThreadPool {
  struct Job;

 public:
  /// Destroying or replacing it cancels work that has not begun, and waits for work that has. The pool outlives it.
  class Task {
   public:
    Task() = default;
    [[nodiscard]] bool is_pending() const { return job_ != nullptr; }
    /// Whether wait() would return at once.
    [[nodiscard]] bool is_done() const;
    /// Rethrows what the work has thrown. Does nothing unless is_pending().
    void wait();

   private:
    friend class ThreadPool;
    struct Cancel {
      void operator()(Job* job) const;
    };
    std::unique_ptr<Job, Cancel> job_;
  };
  enum class Priority : std::uint8_t { normal, urgent };

  /// `threads` includes the caller.
  explicit ThreadPool(std::size_t threads);
  ~ThreadPool();
  ThreadPool(const ThreadPool&) = delete;
  ThreadPool& operator=(const ThreadPool&) = delete;

  [[nodiscard]] std::size_t threads() const { return threads_; }
  /// Whether a thread was started. Work that is not worth starting one can use the pool from then on.
  [[nodiscard]] bool has_started() const;
  [[nodiscard]] Task submit(std::function<void()> work, Priority priority = Priority::normal);
  /// Calls `work` for 0 to `count` - 1, ahead of queued tasks, and returns when all calls have.
  void for_each(std::size_t count, const std::function<void(std::size_t)>& work);

 private:
  void start_thread() VARPULIS_REQUIRES(mutex_);
  void serve();
  /// Claims a queued job, `awaited` if possible. Null: `awaited` is done or, without one, the pool is closing.
  [[nodiscard]] Job* next_job(Job* awaited);
  void run(Job& job);
  void cancel(Job& job);

  const std::size_t threads_;
  mutable Mutex mutex_;
  std::condition_variable has_work_, has_changed_;  // for idle threads; for those that await a job
  std::list<Job*> queue_ VARPULIS_GUARDED_BY(mutex_);
  std::vector<std::thread> started_ VARPULIS_GUARDED_BY(mutex_);
  std::size_t startable_ VARPULIS_GUARDED_BY(mutex_);
  std::size_t idle_ VARPULIS_GUARDED_BY(mutex_) = 0;
  bool is_closing_ VARPULIS_GUARDED_BY(mutex_) = false;
};

}  // namespace varpulis::os
