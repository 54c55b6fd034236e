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

/// Covers states, the buffers of connectors, and snapshots. States count by what programs tell, the process by what the
/// system tells. Under pressure, sources are paused and states are saved in turn. A program is stopped only for its state:
/// the largest of a tenant beyond its limit, or of the tenant that has most if states fill the process. Any thread.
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
    /// Asks for `wanted` bytes more until release(), to save or load its state. If they are not free, it waits for the
    /// other claims, and then gets what is free. None: not now; it asks again. If states leave less than `needed`, a
    /// program gets its verdict, perhaps this one.
    [[nodiscard]] std::optional<std::uint64_t> claim_in_turn(std::uint64_t wanted, std::uint64_t needed);
    /// For work that can be refused: no program is stopped for it.
    [[nodiscard]] Result<void> claim_if_free(std::uint64_t bytes);
    /// Of all that it has claimed, or of one claim.
    void release(std::uint64_t bytes = UINT64_MAX);
    /// It has connectors, and takes a share of the memory for their buffers until close().
    void open_buffers();
    /// After open_buffers(): the memory for what its sources fetch in advance. A client cannot change it later.
    [[nodiscard]] std::uint64_t prefetch_bytes() const { return prefetch_bytes_; }
    /// Its buffers hold about so many bytes, which are not blamed on any state.
    void note_buffers(std::uint64_t bytes) { budget_.buffered_ += bytes - buffered_.exchange(bytes); }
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
    std::atomic<std::uint64_t> bytes_ = 0, buffered_ = 0, prefetch_bytes_ = 0;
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
  /// The process is nearer to its limit than buffers are worth.
  [[nodiscard]] bool is_under_pressure() const { return process_.used() > share(pressure_percent); }
  /// At present, of one program: the unread messages above which its sources pause, and the undelivered rows of one sink.
  [[nodiscard]] std::size_t intake_bytes() const { return buffer_share(intake_percent); }
  [[nodiscard]] std::size_t sink_bytes() const { return buffer_share(sink_percent); }
  /// For clients, while it is short.
  [[nodiscard]] static Error refusal();
  [[nodiscard]] const MemoryLimits& limits() const { return limits_; }
  [[nodiscard]] std::uint64_t used() const { return process_.used(); }
  /// How much the process may grow before programs look at their states.
  [[nodiscard]] std::uint64_t noticed_bytes() const;
  /// Accounts that have a verdict.
  [[nodiscard]] std::uint64_t stopped() const { return stopped_; }

 private:
  // Of the limit of the process. Beyond `tight_percent`, without buffers, a program is stopped.
  static constexpr std::uint64_t pressure_percent = 60, tight_percent = 70, claimed_percent = 80, short_percent = 85;
  // For all programs together. An undelivered row is in memory up to three times.
  static constexpr std::uint64_t intake_percent = 10, prefetch_percent = 15, sink_percent = 4;

  [[nodiscard]] std::uint64_t share(std::uint64_t percent) const { return limits_.server / 100 * percent; }
  [[nodiscard]] std::size_t buffer_share(std::uint64_t percent) const;
  [[nodiscard]] std::uint64_t without_buffers(std::uint64_t used) const {
    return used - std::min(used, buffered_.load());
  }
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
  std::atomic<std::uint64_t> stopped_ = 0, buffered_ = 0, buffering_accounts_ = 0;
  mutable Mutex mutex_;
  std::list<Account*> accounts_ VARPULIS_GUARDED_BY(mutex_);  // the oldest first
  std::map<std::string, std::uint64_t> tenants_
      VARPULIS_GUARDED_BY(mutex_);                           // bytes of programs without a verdict; none has 0
  std::set<std::string> asked_ VARPULIS_GUARDED_BY(mutex_);  // tenants beyond their limit whose programs were asked
  std::uint64_t claimed_ VARPULIS_GUARDED_BY(mutex_) = 0;
  std::uint64_t prefetch_bytes_ VARPULIS_GUARDED_BY(mutex_) = 0;  // of all accounts
  std::uint64_t leaving_ VARPULIS_GUARDED_BY(mutex_) = 0;         // bytes of programs with a verdict
};

}  // namespace varpulis::hosting
