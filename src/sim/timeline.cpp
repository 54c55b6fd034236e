#include "sim/timeline.h"

#include <sys/mman.h>
#include <ucontext.h>

#include "base/assert.h"

namespace varpulis::sim {

struct Timeline::Fiber {
  static constexpr std::size_t stack_bytes = std::size_t{1} << 20U, guard_bytes = std::size_t{64} << 10U;

  Fiber() : stack(::mmap(nullptr, stack_bytes, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0)) {
    VARPULIS_ASSERT(stack != MAP_FAILED && ::mprotect(stack, guard_bytes, PROT_NONE) == 0);
    ::getcontext(&own);
  }
  ~Fiber() { ::munmap(stack, stack_bytes); }
  Fiber(const Fiber&) = delete;
  Fiber& operator=(const Fiber&) = delete;

  void* stack;
  ucontext_t own = {}, caller = {};
  Process* process = nullptr;
  std::function<void()> work;
};

Timeline::Timeline() = default;
Timeline::~Timeline() = default;

void Timeline::after(std::int64_t time, std::function<void()> work) { due_.emplace(now_ + time, std::move(work)); }

bool Timeline::run_until(std::int64_t time, const std::function<bool()>& is_done) {
  const std::int64_t end = now_ + time;
  while (!is_done()) {
    if (due_.empty() || due_.begin()->first > end) return now_ = end, false;
    const auto next = due_.extract(due_.begin());
    now_ = next.key();
    next.mapped()();
  }
  return true;
}

/// A fiber that has ended its work waits for the next one, which spares a new stack.
void Timeline::enter(unsigned high, unsigned low) {
  // NOLINTNEXTLINE(performance-no-int-to-ptr): makecontext() hands on nothing wider than an int.
  Timeline& own = *reinterpret_cast<Timeline*>(std::uintptr_t{high} << 32U | low);
  for (;; own.suspend()) {
    std::exchange(own.running().work, nullptr)();
    own.idle_.push_back(own.running_);
  }
}

Timeline::Fiber& Timeline::make_fiber(Process& process, std::function<void()> work) {
  if (idle_.empty()) {
    Fiber& made = *fibers_.emplace_back(std::make_unique<Fiber>());
    made.own.uc_stack.ss_sp = made.stack;
    made.own.uc_stack.ss_size = Fiber::stack_bytes;
    const auto address = reinterpret_cast<std::uintptr_t>(this);
    ::makecontext(&made.own, reinterpret_cast<void (*)()>(&enter), 2, static_cast<unsigned>(address >> 32U),
                  static_cast<unsigned>(address));
    idle_.push_back(&made);
  }
  Fiber& fiber = *idle_.back();
  idle_.pop_back();
  fiber.process = &process;
  fiber.work = std::move(work);
  return fiber;
}

void Timeline::resume(Fiber& fiber) {
  VARPULIS_ASSERT(running_ == nullptr);
  running_ = &fiber;
  ::swapcontext(&fiber.caller, &fiber.own);
  running_ = nullptr;
}

void Timeline::suspend() { ::swapcontext(&running().own, &running().caller); }

Timeline::Fiber& Timeline::running() const {
  // Else a callback waits, which none may.
  VARPULIS_ASSERT(running_ != nullptr);
  return *running_;
}

Process& Timeline::running_process() const { return *running().process; }

}  // namespace varpulis::sim
