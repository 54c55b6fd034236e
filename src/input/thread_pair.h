#pragma once
// The thread that reads an input ahead and the one that runs the program. Which of them has more to do depends on the
// program, so each takes work off the other where it would otherwise wait for it.
#include <atomic>
#include <condition_variable>
#include <cstdint>

#include "base/mutex.h"
#include "codec/work_offer.h"

namespace varpulis::codec {

class ThreadPair {
 public:
  /// One of the two threads. The other one makes offers to it.
  class Side final : public WorkOffer {
   public:
    explicit Side(ThreadPair& pair) : pair_(pair) {}
    void offer(const std::function<void()>& work) override;
    [[nodiscard]] bool withdraw() override;
    /// For the thread itself: returns false as soon as `is_over()`, or true when it has done offered work before that.
    /// It asks again after each wake().
    [[nodiscard]] bool wait_or_work(const std::function<bool()>& is_over);

   private:
    enum class State : std::uint8_t { none, offered, begun };
    ThreadPair& pair_;
    const std::function<void()>* work_ = nullptr;  // written before state_ says that it is offered
    std::atomic<State> state_ = State::none;
  };

  /// What a thread waits for may have changed.
  void wake();

  Side reading{*this}, running{*this};

 private:
  void wait_until(const std::function<bool()>& is_over);

  Mutex mutex_;
  std::condition_variable changed_;
  std::atomic<std::uint64_t> changes_ = 0;  // written under the mutex
};

}  // namespace varpulis::codec
