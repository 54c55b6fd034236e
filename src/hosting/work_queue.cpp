#include "hosting/work_queue.h"

#include <algorithm>

namespace varpulis::hosting {

WorkQueue::WorkQueue(std::size_t threads) : threads_of_owner_(std::max<std::size_t>(threads, 2) - 1) {
  for (std::size_t i = 0; i < threads; ++i) threads_.emplace_back([this] { run(); });
}

WorkQueue::~WorkQueue() {
  {
    const MutexLock lock(mutex_);
    ends_ = true;
  }
  came_.notify_all();
  for (std::thread& thread : threads_) thread.join();
}

bool WorkQueue::try_add(std::string_view owner, std::function<void()> work) {
  const MutexLock lock(mutex_);
  const auto known = owners_.try_emplace(std::string(owner)).first;
  if (known->second.waiting.size() >= waiting_max) return false;
  add(known, std::move(work));
  return true;
}

void WorkQueue::add(std::string_view owner, std::function<void()> work) {
  const MutexLock lock(mutex_);
  add(owners_.try_emplace(std::string(owner)).first, std::move(work));
}

void WorkQueue::add(Owners::iterator owner, std::function<void()> work) {
  ++added_;
  const bool had_a_turn = may_work(owner->second);
  owner->second.waiting.push_back(std::move(work));
  if (had_a_turn || !may_work(owner->second)) return;
  turns_.push_back(owner);
  came_.notify_one();
}

std::uint64_t WorkQueue::drain() {
  MutexLock lock(mutex_);
  done_.wait(lock, [this]() VARPULIS_REQUIRES(mutex_) { return owners_.empty(); });
  return added_;
}

void WorkQueue::run() {
  MutexLock lock(mutex_);
  for (;;) {
    came_.wait(lock, [this]() VARPULIS_REQUIRES(mutex_) { return !turns_.empty() || (ends_ && owners_.empty()); });
    if (turns_.empty()) return;
    const Owners::iterator owner = turns_.front();
    turns_.pop_front();
    std::function<void()> work = std::move(owner->second.waiting.front());
    owner->second.waiting.pop_front();
    ++owner->second.busy;
    const auto give_turn = [&]() VARPULIS_REQUIRES(mutex_) {
      turns_.push_back(owner);
      came_.notify_one();
    };
    if (may_work(owner->second)) give_turn();
    lock.unlock();
    work();
    work = nullptr;  // what it holds may take a while to go, too
    lock.lock();
    const bool had_a_turn = may_work(owner->second);
    --owner->second.busy;
    if (!had_a_turn && may_work(owner->second)) give_turn();
    if (owner->second.busy > 0 || !owner->second.waiting.empty()) continue;
    owners_.erase(owner);
    if (!owners_.empty()) continue;
    done_.notify_all();
    if (ends_) came_.notify_all();
  }
}

}  // namespace varpulis::hosting
