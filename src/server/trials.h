#pragma once
// Programs that are tried without being deployed. Each runs in a process that can do nothing but compute.
#include <atomic>
#include <map>
#include <string>
#include <string_view>

#include "base/clock.h"
#include "base/mutex.h"
#include "base/result.h"
#include "hosting/work_queue.h"
#include "sema/analyze.h"

namespace varpulis::server {

/// Owners take turns, and each has one process at a time. Any thread.
class Trials {
 public:
  static constexpr std::size_t waiting_max = 20;  // of one owner
  static constexpr std::size_t owner_bytes_max = std::size_t{64} << 20U, bytes_max = std::size_t{256} << 20U;
  static constexpr std::int64_t time_max = 10'000'000'000;  // ns

  /// `program` with `argument` answers a request as apps/varpulis/server/trial.h says. `clock` outlives it.
  Trials(std::string program, std::string argument, Clock& clock)
      : program_(std::move(program)), argument_(std::move(argument)), clock_(clock) {}

  /// Calls `done` with the answer, on another thread. False: too much waits already, and it does not. Errors:
  /// `cancelled`, it took too long; else it was too much for that process.
  [[nodiscard]] bool ask(const std::string& owner, std::string request,
                         std::function<void(const Result<std::string>&)> done);
  /// Runs other work in the owner's turn, under the same limits. It must return once `may_go_on` is false. False: as
  /// for ask(). `bytes` is the memory that it holds while it waits.
  [[nodiscard]] bool take_turn(const std::string& owner, std::size_t bytes,
                               std::function<void(const std::function<bool()>& may_go_on)> work);
  /// Ends what runs, and waits until every request is answered. No ask() may follow.
  void close();

 private:
  struct Waiting {
    std::size_t requests = 0, bytes = 0;
  };
  [[nodiscard]] bool take_place(const std::string& owner, std::size_t bytes);
  void leave_place(const std::string& owner, std::size_t bytes);

  const std::string program_, argument_;
  Clock& clock_;
  Mutex mutex_;
  std::map<std::string, Waiting> waiting_ VARPULIS_GUARDED_BY(mutex_);  // by owner, with what runs
  std::size_t bytes_ VARPULIS_GUARDED_BY(mutex_) = 0;                   // of all of them
  std::atomic<bool> ends_ = false;
  hosting::WorkQueue runs_{2};
};

/// What a program may refer to that is only looked at or tried: no credentials, and the files below that folder, in
/// which nothing is made. `files` empty: there are none.
[[nodiscard]] sema::Outside outside_of_trial(std::string files);

}  // namespace varpulis::server
