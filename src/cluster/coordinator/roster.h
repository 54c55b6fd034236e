#pragma once
// What the workers have said, and when. In memory: after a start of the coordinator they register and report again.
#include <map>
#include <string>

#include "base/mutex.h"
#include "cluster/coordinator/view.h"

namespace varpulis::cluster {

/// Any thread. Times are those of Scheduler::now().
class Roster {
 public:
  Roster(std::int64_t now, std::int64_t timeout) : timeout_(timeout), listens_since_(now) {}

  void enrol(const Registration& registration, std::int64_t now);
  void forget(const std::string& machine);
  [[nodiscard]] bool knows(const std::string& machine) const;
  /// None: it has not registered with this leader.
  [[nodiscard]] std::optional<std::uint64_t> feature_level(const std::string& machine) const;
  /// Gives the metered events that it has not told before, by tenant. `report` null: a script's sign of life.
  /// Errors: `not_found`, this process has not registered.
  [[nodiscard]] Result<std::map<std::string, std::uint64_t>> hear(const std::string& machine,
                                                                  std::shared_ptr<const Report> report,
                                                                  std::int64_t now);
  /// The coordinator itself has stood still, so the silence until now says nothing.
  void excuse(std::int64_t now);

  /// Without `programs`.
  [[nodiscard]] MachineView view(std::shared_ptr<const tenancy::Machine> machine, std::int64_t now) const;
  /// Null: the last report of that machine has nothing of this number and generation.
  [[nodiscard]] std::shared_ptr<const TaskReport> task(const std::string& machine, std::uint32_t number,
                                                       std::uint64_t generation) const;

 private:
  struct Heard {
    Endpoint endpoint;
    std::shared_ptr<const Report> report = nullptr;
    std::vector<const TaskReport*> tasks = {};  // in the report, by number
    std::int64_t at = 0, reached_stream_at = 0;
    bool has_counted = false;  // its events so far are known, or there are none
    bool has_ailing = false;   // as in MachineView
    std::uint64_t feature_level = 0;
  };

  const std::int64_t timeout_;
  mutable Mutex mutex_;
  std::int64_t listens_since_ VARPULIS_GUARDED_BY(mutex_);
  std::map<std::string, Heard> heard_ VARPULIS_GUARDED_BY(mutex_);
};

}  // namespace varpulis::cluster
