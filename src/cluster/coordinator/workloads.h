#pragma once
// What each machine ought to run, and the requests of workers that wait for that to change.
#include <atomic>
#include <map>
#include <set>

#include "base/mutex.h"
#include "cluster/coordinator/registry.h"
#include "cluster/coordinator/view.h"

namespace varpulis::cluster {

/// Any thread. Changes reach the workers with the next answer().
class Workloads {
 public:
  explicit Workloads(std::uint64_t term) : term_(term) {}

  // What the directory does not have, since it ends with the request that has asked for it.
  /// `number` 0 takes it back. `partitions` as Task::proposed_partitions.
  void propose(const std::string& program, std::uint64_t number, std::string source, std::uint32_t partitions = 0);
  void set_new_attempt(const std::string& program, bool is_new_attempt);
  /// Overrides Task::leaves_as; 0 ends that.
  void set_leaving(const std::string& program, std::uint32_t mark);
  void set_stream_full(bool is_full);
  [[nodiscard]] bool is_stream_full() const { return is_stream_full_; }
  /// False: it was that already.
  bool set_followed(const std::vector<std::string>& owners);
  bool set_welcome(Welcome welcome);
  [[nodiscard]] std::optional<Welcome> welcome() const;

  /// As Uplink::await_workload(). `end`: when it is answered in any case.
  void await(const std::string& machine, std::string known, std::int64_t end, Done<std::optional<Workload>> done);
  struct Round {
    const Registry& registry;
    const View& machines;
    std::int64_t now = 0, date = 0;
  };
  /// Requests without news wait on. On one thread. Cost: the number of requests, and of the programs of those machines
  /// for which something has changed.
  void answer(const Round& round);
  /// Refuses all, from now on.
  void close();
  [[nodiscard]] bool is_closed() const { return is_closed_; }

 private:
  using Proposal = std::tuple<std::uint64_t, std::string, std::uint32_t>;  // the arguments of propose()
  struct Request {
    std::string machine, known;
    std::int64_t end = 0;
    Done<std::optional<Workload>> done;
  };
  /// The workload that was last made for a machine.
  struct Made {
    std::string version;
    std::uint64_t stamp = 0;               // as in tenancy::PlacementIndex
    std::int64_t holds_until = INT64_MAX;  // a date
  };

  [[nodiscard]] std::vector<Request> take_requests();
  void forget_outdated(const Round& round);
  /// None: it has the version that is known.
  [[nodiscard]] std::optional<Workload> news_for(const Request& request, const Round& round);
  [[nodiscard]] Workload workload_of(const std::string& machine, const tenancy::Contents& contents, const Round& round,
                                     Made& made) const;

  std::map<std::string, Made> made_;  // by machine; of the thread of answer()
  bool allows_increments_ = false;    // likewise

  const std::uint64_t term_;
  mutable Mutex mutex_;
  std::map<std::string, Proposal> proposals_ VARPULIS_GUARDED_BY(mutex_);  // by program
  std::set<std::string> new_attempts_ VARPULIS_GUARDED_BY(mutex_);
  std::map<std::string, std::uint32_t> leaving_ VARPULIS_GUARDED_BY(mutex_);
  std::vector<std::string> followed_ VARPULIS_GUARDED_BY(mutex_);
  std::optional<Welcome> welcome_ VARPULIS_GUARDED_BY(mutex_);
  std::atomic<bool> is_stream_full_ = false, is_closed_ = false;  // set under mutex_
  // Since the last answer(): programs with another proposal or attempt, and whether what all machines get has changed.
  std::set<std::string> changed_ VARPULIS_GUARDED_BY(mutex_);
  bool has_all_changed_ VARPULIS_GUARDED_BY(mutex_) = false;
  std::vector<Request> requests_ VARPULIS_GUARDED_BY(mutex_);
};

}  // namespace varpulis::cluster
