#include "os/thread_pool.h"

#include <algorithm>
#include <atomic>
#include <optional>
#include <system_error>

#include "os/thread.h"
#include "os/thread_storage.h"

namespace varpulis::os {

struct ThreadPool::Job {
  ThreadPool& pool;
  std::function<void()> work;
  std::exception_ptr failure = nullptr;
  // Guarded by the mutex of the pool.
  std::optional<std::list<Job*>::iterator> queued = std::nullopt;
  bool is_running = false;

  [[nodiscard]] bool is_done() const { return !queued && !is_running; }
};

void ThreadPool::Task::Cancel::operator()(Job* job) const {
  const std::unique_ptr<Job> owned(job);
  job->pool.cancel(*job);
}

bool ThreadPool::Task::is_done() const {
  if (!job_) return true;
  const MutexLock lock(job_->pool.mutex_);
  return job_->is_done();
}

void ThreadPool::Task::wait() {
  if (!job_) return;
  const std::unique_ptr<Job, Cancel> job = std::move(job_);
  while (Job* const next = job->pool.next_job(job.get())) job->pool.run(*next);
  if (job->failure) std::rethrow_exception(job->failure);
}

ThreadPool::ThreadPool(std::size_t threads) : threads_(std::max<std::size_t>(threads, 1)), startable_(threads_ - 1) {}

ThreadPool::~ThreadPool() {
  MutexLock lock(mutex_);
  is_closing_ = true;
  std::vector<std::thread> started = std::move(started_);
  lock.unlock();
  has_work_.notify_all();
  for (std::thread& thread : started) thread.join();
}

bool ThreadPool::has_started() const {
  const MutexLock lock(mutex_);
  return !started_.empty();
}

ThreadPool::Task ThreadPool::submit(std::function<void()> work, Priority priority) {
  Task task;
  task.job_.reset(new Job{.pool = *this, .work = std::move(work)});
  {
    const MutexLock lock(mutex_);
    task.job_->queued = queue_.insert(priority == Priority::urgent ? queue_.begin() : queue_.end(), task.job_.get());
    if (queue_.size() > idle_ && startable_ > 0) start_thread();
  }
  has_work_.notify_one();
  has_changed_.notify_one();
  return task;
}

void ThreadPool::for_each(std::size_t count, const std::function<void(std::size_t)>& work) {
  std::atomic<std::size_t> next = 0;
  const auto take = [&] {
    for (std::size_t i = next++; i < count; i = next++) work(i);
  };
  std::vector<Task> others;
  for (std::size_t i = 1; i < std::min(count, threads_); ++i) others.push_back(submit(take, Priority::urgent));
  take();
  for (Task& other : others) other.wait();
}

void ThreadPool::start_thread() {
  started_.reserve(threads_);
  try {
    started_.push_back(start_thread_without_signals([this] { serve(); }));
    --startable_;
  } catch (const std::system_error&) {
    startable_ = 0;  // a limit on processes or memory: fewer threads do the same work
  }
}

void ThreadPool::serve() {
  allocate_thread_storage();
  while (Job* const job = next_job(nullptr)) run(*job);
}

ThreadPool::Job* ThreadPool::next_job(Job* awaited) {
  MutexLock lock(mutex_);
  for (;;) {
    if (awaited != nullptr ? awaited->is_done() : is_closing_) return nullptr;
    if (!queue_.empty()) break;
    if (awaited != nullptr) {
      has_changed_.wait(lock);
      continue;
    }
    ++idle_;
    has_work_.wait(lock);
    --idle_;
  }
  const auto place = awaited != nullptr ? awaited->queued.value_or(queue_.begin()) : queue_.begin();
  Job* const job = *place;
  queue_.erase(place);
  job->queued.reset();
  job->is_running = true;
  return job;
}

void ThreadPool::run(Job& job) {
  try {
    std::exchange(job.work, nullptr)();
  } catch (...) { job.failure = std::current_exception(); }
  {
    const MutexLock lock(mutex_);
    job.is_running = false;
  }
  has_changed_.notify_all();
}

void ThreadPool::cancel(Job& job) {
  MutexLock lock(mutex_);
  if (job.queued) queue_.erase(*job.queued);
  has_changed_.wait(lock, [&job] { return !job.is_running; });
}

}  // namespace varpulis::os
