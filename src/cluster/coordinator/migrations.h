#pragma once
// Programs that have changed their machine, or are about to, for people and metrics. In memory.
#include <deque>

#include "base/histogram.h"
#include "base/mutex.h"
#include "cluster/coordinator/planner.h"

namespace varpulis::cluster {

struct Migration {
  enum class State : std::uint8_t { copying, switching, completed, failed };

  std::string id;
  std::string placement, program, name, tenant;
  std::string source, target;  // machines
  Reason reason = Reason::manual;
  std::uint32_t number = 0;  // of the state at the target
  State state = State::copying;
  std::string trouble = {};
  std::int64_t begun = 0, ended = 0;  // as Scheduler::now()

  [[nodiscard]] bool is_over() const { return state >= State::completed; }
};

/// Seconds, of those that have succeeded and those that have not.
struct Durations {
  static constexpr double bounds[] = {0.1, 0.5, 1, 2, 5, 10, 30, 60};
  Histogram successes{bounds}, failures{bounds};

  void add(bool is_success, std::int64_t ns) { (is_success ? successes : failures).add(static_cast<double>(ns) / 1e9); }
};

/// Any thread.
class Migrations {
 public:
  static constexpr std::size_t kept_max = 1000;

  /// The action has been written, and has made `after` of the placement. Gives the id; empty: it begins none.
  std::string note(const Action& action, const tenancy::Placement& after, std::int64_t now);
  /// Gives those that are over since the last call. `locate` as Coordinator::locate().
  [[nodiscard]] std::vector<Migration> look_at(const std::function<std::optional<Located>(std::string_view)>& locate,
                                               std::int64_t now);

  /// The oldest first.
  [[nodiscard]] std::vector<Migration> all() const;
  [[nodiscard]] Durations durations() const;

 private:
  mutable Mutex mutex_;
  std::deque<Migration> all_ VARPULIS_GUARDED_BY(mutex_);
  Durations durations_ VARPULIS_GUARDED_BY(mutex_);
};

}  // namespace varpulis::cluster
