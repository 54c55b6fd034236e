#pragma once
// The paths from the leader to its workers. Heartbeats show only the opposite direction, and may take another route.
#include <map>

#include "base/mutex.h"
#include "cluster/coordinator/view.h"
#include "cluster/link.h"

namespace varpulis::cluster {

/// Probes each worker, and sends calls through another worker while the direct path is down. Thread-safe.
class WorkerPaths final : public Link {
 public:
  struct Options {
    std::int64_t timeout = 0;  // a worker that answers no probe for this long is unreachable
    std::int64_t vacancy = 0;  // as Election::vacancy()
  };
  /// `direct` and `scheduler` outlive this, and this outlives the answers of `direct`.
  WorkerPaths(Link& direct, Scheduler& scheduler, const Options& options);

  void send(const Endpoint& worker, std::string_view name, std::string bytes, Done<std::string> done) override;

  /// Sends the probes that are due. Called in each round.
  void probe(const View& view);
  /// Forgets the unanswered probes, after the leader itself was suspended.
  void excuse();
  [[nodiscard]] MachineView::Path path_to(const MachineView& machine) const;

 private:
  struct Probes {
    std::uint64_t pending = 0;  // the number of the probe in flight, or 0
    std::int64_t due = INT64_MIN;
    std::optional<std::int64_t> unanswered_since;
    std::size_t failures = 0;  // consecutive connections that were refused or closed
  };
  struct Worker {
    Endpoint endpoint;
    Probes direct = {}, forwarded = {};
    std::optional<Endpoint> via = {};  // the worker that forwards calls
    std::size_t candidates_tried = 0;
    std::uint64_t version = 0;  // as in MachineView::Path
    bool has_answered = false;
  };
  struct Probe {
    std::uint64_t number = 0;
    Endpoint target;
    std::optional<Endpoint> via = {};
    bool is_retry = false;  // as in ProbeCall
  };

  void plan_probes(const Endpoint& endpoint, const View& view, std::vector<Probe>& probes) VARPULIS_REQUIRES(mutex_);
  [[nodiscard]] Probe begin_probe(Worker& worker, std::optional<Endpoint> via) VARPULIS_REQUIRES(mutex_);
  void note_answer(const Probe& probe, const Result<std::string>& answer);
  void send_via(const std::optional<Endpoint>& via, const Endpoint& worker, std::string_view name, std::string bytes,
                Done<std::string> done);

  Link& direct_;
  Scheduler& scheduler_;
  const Options options_;
  const std::int64_t interval_;
  mutable Mutex mutex_;
  std::map<std::string, Worker> workers_ VARPULIS_GUARDED_BY(mutex_);  // by URL
  std::uint64_t probes_ VARPULIS_GUARDED_BY(mutex_) = 0;
};

}  // namespace varpulis::cluster
