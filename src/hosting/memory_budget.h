#pragma once
// The memory that programs share, and which of them has to stop when there is too little.
#include <atomic>
#include <cstdint>
#include <functional>
#include <list>
#include <map>
#include <set>
#include <string>

#include "base/mutex.h"
#include "base/result.h"
#include "hosting/cause.h"
#include "hosting/memory_pressure.h"

namespace varpulis::hosting {

struct MemoryLimits {
  std::uint64_t program = std::uint64_t{1} << 30U;  // bytes of its state, about
  std::uint64_t tenant = UINT64_MAX;                // likewise, of all programs of one tenant
  std::uint64_t server = UINT64_MAX;                // resident bytes of the process
};

/// States count by what programs tell, the process by what the system tells. A tenant beyond its limit loses its
/// largest program. A process that comes near its limit loses the largest pipeline of the tenant that has most. Any thread.
class MemoryBudget {
 public:
  struct Process {
    std::function<std::uint64_t()> used;  // bytes, of late; cheap
    std::function<std::uint64_t()> trim;  // the same now, without what the allocator can give back
  };
  MemoryBudget(const MemoryLimits& limits, Process process) : limits_(limits), process_(std::move(process)) {}

  /// Of one program. The budget outlives it.
  class Account {
   public:
    /// `wake` is called, on any thread, when verdict() or is_asked() has changed. It must not use the budget.
    Account(MemoryBudget& budget, std::string tenant, std::function<void()> wake);
    ~Account();
    Account(const Account&) = delete;
    Account& operator=(const Account&) = delete;

    /// The process has grown so much since note() that this program may be the cause. On the thread of the program.
    [[nodiscard]] bool is_outdated();
    /// Its state has so many bytes, most of them in the stream of that name, if it is known.
    void note(std::uint64_t bytes, std::string largest);
    /// The nearest limit that would stop this program, once 80 % of it are used. On the thread of the program.
    [[nodiscard]] std::optional<MemoryPressure> pressure(const engine::Statistics& statistics, std::int64_t now);
    /// Its tenant is beyond its limit, and the budget waits for answer() to tell which program is the largest.
    [[nodiscard]] bool is_asked() const { return is_asked_; }
    /// What it has noted last is up to date.
    void answer();
    /// An error: it has to stop, and to call close() when its state is gone.
    [[nodiscard]] Result<void> verdict() const;
    /// The cause of that error; empty if there is none.
    [[nodiscard]] Cause cause() const;
    /// The verdict for a program that is known not to fit.
    void leave_out(Cause why);
    /// Asks for so many bytes more until release(), to save or load its state. False: not now. Then it asks again:
    /// other claims end, or a program gets its verdict, perhaps this one.
    [[nodiscard]] bool claim(std::uint64_t bytes);
    /// The same for work that can be refused: no program is stopped for it.
    [[nodiscard]] Result<void> claim_if_free(std::uint64_t bytes);
    /// Of all that it has claimed, or of one claim.
    void release(std::uint64_t bytes = UINT64_MAX);
    void close();
    [[nodiscard]] std::uint64_t bytes() const { return bytes_; }

   private:
    friend class MemoryBudget;
    MemoryBudget& budget_;
    const std::string tenant_;
    const std::function<void()> wake_;
    std::list<Account*>::iterator place_;
    std::uint64_t used_then_ = 0;  // by the process, at note()
    StreamGrowth growth_;
    std::atomic<std::uint64_t> bytes_ = 0;
    std::atomic<bool> has_verdict_ = false, is_asked_ = false;
    // With the mutex of the budget, which clang cannot tell from that of another budget.
    std::uint64_t claimed_ = 0;
    std::string largest_;
    Cause verdict_;
  };

  /// Now and then: the process also grows while no program takes a step.
  void look();
  /// The process is so near its limit that no new work is taken.
  [[nodiscard]] bool is_short() const { return process_.used() > share(short_percent); }
  /// For clients, while it is.
  [[nodiscard]] static Error refusal();
  [[nodiscard]] const MemoryLimits& limits() const { return limits_; }
  [[nodiscard]] std::uint64_t used() const { return process_.used(); }
  /// How much the process may grow before programs look at their states.
  [[nodiscard]] std::uint64_t noticed_bytes() const;
  /// Accounts that have a verdict.
  [[nodiscard]] std::uint64_t stopped() const { return stopped_; }

 private:
  // Of the limit of the process. Beyond the first a program is stopped; claims may go up to the second.
  static constexpr std::uint64_t tight_percent = 70, claimed_percent = 80, short_percent = 85;

  [[nodiscard]] std::uint64_t share(std::uint64_t percent) const { return limits_.server / 100 * percent; }
  void count(Account& account, std::uint64_t bytes) VARPULIS_REQUIRES(mutex_);
  [[nodiscard]] bool take(Account& account, std::uint64_t bytes) VARPULIS_REQUIRES(mutex_);
  [[nodiscard]] Account& largest_of(const std::string& tenant) const VARPULIS_REQUIRES(mutex_);
  /// The program to stop if the process is low on memory. Null: none is large enough to be the cause.
  [[nodiscard]] Account* largest_of_process() const VARPULIS_REQUIRES(mutex_);
  void check_tenant(const std::string& tenant) VARPULIS_REQUIRES(mutex_);
  void check_process() VARPULIS_REQUIRES(mutex_);
  void stop_largest(std::uint64_t needed) VARPULIS_REQUIRES(mutex_);
  void stop(Account& account, CauseCode code, std::uint64_t limit, std::string_view why) VARPULIS_REQUIRES(mutex_);
  void give_verdict(Account& account, Cause verdict) VARPULIS_REQUIRES(mutex_);

  const MemoryLimits limits_;
  const Process process_;
  std::atomic<std::uint64_t> stopped_ = 0;
  mutable Mutex mutex_;
  std::list<Account*> accounts_ VARPULIS_GUARDED_BY(mutex_);  // the oldest first
  std::map<std::string, std::uint64_t> tenants_
      VARPULIS_GUARDED_BY(mutex_);                           // bytes of programs without a verdict; none has 0
  std::set<std::string> asked_ VARPULIS_GUARDED_BY(mutex_);  // tenants beyond their limit whose programs were asked
  std::uint64_t claimed_ VARPULIS_GUARDED_BY(mutex_) = 0;
  std::uint64_t leaving_ VARPULIS_GUARDED_BY(mutex_) = 0;  // bytes of programs with a verdict
};

}  // namespace varpulis::hosting
