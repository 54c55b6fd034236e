#pragma once
// What happens when, in one thread. Work that waits runs on a fiber: a stack of its own, left and entered by ucontext.
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <vector>

namespace varpulis::sim {

class Process;

class Timeline {
 public:
  struct Fiber;

  Timeline();
  ~Timeline();
  Timeline(const Timeline&) = delete;
  Timeline& operator=(const Timeline&) = delete;

  /// The true time in ns, which no machine knows.
  [[nodiscard]] std::int64_t now() const { return now_; }
  /// `work` must not wait. Of one moment, what was given first comes first.
  void after(std::int64_t time, std::function<void()> work);
  /// For so many ns at most. False: `is_done` has not become true.
  bool run_until(std::int64_t time, const std::function<bool()>& is_done);

  /// It begins with the first resume().
  [[nodiscard]] Fiber& make_fiber(Process& process, std::function<void()> work);
  /// Not on a fiber. Returns when that one waits, or has ended.
  void resume(Fiber& fiber);
  /// These three on a fiber.
  void suspend();
  [[nodiscard]] Fiber& running() const;
  [[nodiscard]] Process& running_process() const;
  /// That have not ended.
  [[nodiscard]] std::size_t fibers() const { return fibers_.size() - idle_.size(); }

 private:
  static void enter(unsigned high, unsigned low);

  std::int64_t now_ = 0;
  std::multimap<std::int64_t, std::function<void()>> due_;
  std::vector<std::unique_ptr<Fiber>> fibers_;
  std::vector<Fiber*> idle_;
  Fiber* running_ = nullptr;
};

}  // namespace varpulis::sim
