#include "input/thread_pair.h"

namespace varpulis::codec {
namespace {

/// Most waits are shorter than it takes to wake a thread up, above all in a virtual machine. A look takes some tens of
/// nanoseconds.
constexpr int looks_before_sleep = 4000;

void rest_between_looks() {
#if defined(__x86_64__)
  __builtin_ia32_pause();
#elif defined(__aarch64__)
  asm volatile("isb");
#endif
}

}  // namespace

void ThreadPair::Side::offer(const std::function<void()>& work) {
  work_ = &work;
  state_ = State::offered;
  pair_.wake();
}

bool ThreadPair::Side::withdraw() {
  if (State expected = State::offered; state_.compare_exchange_strong(expected, State::none)) return false;
  pair_.wait_until([this] { return state_ == State::none; });
  return true;
}

bool ThreadPair::Side::wait_or_work(const std::function<bool()>& is_over) {
  bool has_work = false;
  pair_.wait_until([&] {
    if (is_over()) return true;
    State expected = State::offered;
    has_work = state_.compare_exchange_strong(expected, State::begun);
    return has_work;
  });
  if (!has_work) return false;
  (*work_)();
  state_ = State::none;
  pair_.wake();
  return true;
}

void ThreadPair::wake() {
  {
    const MutexLock lock(mutex_);
    ++changes_;
  }
  changed_.notify_all();
}

void ThreadPair::wait_until(const std::function<bool()>& is_over) {
  for (std::uint64_t seen = changes_; !is_over(); seen = changes_) {
    const auto has_changed = [this, seen] { return changes_ != seen; };
    for (int i = 0; i < looks_before_sleep && !has_changed(); ++i) rest_between_looks();
    if (has_changed()) continue;
    MutexLock lock(mutex_);
    changed_.wait(lock, has_changed);
  }
}

}  // namespace varpulis::codec
