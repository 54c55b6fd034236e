#pragma once
// Hears the workers, decides what runs where, writes that to the directory, and lets the workers fetch it.
#include <atomic>
#include <set>

#include "cluster/coordinator/balance_schedule.h"
#include "cluster/coordinator/migrations.h"
#include "cluster/coordinator/roster.h"
#include "cluster/coordinator/worker_paths.h"
#include "cluster/coordinator/workloads.h"
#include "cluster/storage/storage.h"

namespace varpulis::cluster {

/// Any thread.
class Coordinator {
 public:
  struct Options {
    Welcome welcome;
    Policy policy = {};
    const Storage* storage = nullptr;  // as in the welcome
    /// A line for the log. Must not wait.
    std::function<void(bool is_trouble, const std::string& sentence)> tell;
    std::uint64_t term = 0;  // as in Workload
    /// The ids of those whose backups it has restored: their workers may come.
    std::vector<std::string> former_clusters = {};
    /// Why JetStream takes no pipeline yet; empty, or null: there is no such cause. Must not wait.
    std::function<std::string()> lack_of_storage = nullptr;
    std::int64_t vacancy = 0;  // as Election::vacancy()
    /// The journal stream of an independent task, which it creates if necessary. Blocks. Null: always stream 0.
    std::function<std::uint32_t(const Registry& registry, std::uint32_t program_number)> choose_task_stream = nullptr;
    /// The name of a coordinator below this feature level; empty, or null: there is none. Must not wait.
    std::function<std::string(std::uint64_t level)> coordinator_below = nullptr;
  };
  /// All three outlive it, and it outlives the threads of the scheduler and the answers of the link.
  Coordinator(Registry& registry, Scheduler& scheduler, Link& link, Options options);

  /// `looked` is called after each round, on the thread of the rounds. It may be null.
  void start(std::function<void()> looked);
  /// Something has changed: a round is due.
  void wake() { woken_->raise(); }
  void stop();

  // As in Uplink.
  /// Further errors: `already_exists`, the name or the folder of that worker belongs to another one.
  void enrol(const Registration& registration, Done<Welcome> done);
  /// As Roster::hear().
  [[nodiscard]] Result<std::map<std::string, std::uint64_t>> hear(const std::string& machine,
                                                                  std::shared_ptr<const Report> report);
  void await_workload(const std::string& machine, const std::string& known, Done<std::optional<Workload>> done);

  [[nodiscard]] bool is_registered(const std::string& machine) const { return roster_.knows(machine); }

  /// Fails unless every node supports independent tasks and further journal streams. Not within Registry::read().
  [[nodiscard]] Result<void> check_upgraded_for_tasks() const;
  [[nodiscard]] bool is_upgraded_for_tasks() const { return check_upgraded_for_tasks().ok(); }

  /// Cost: the number of all programs.
  [[nodiscard]] View view() const;
  /// The same without placements.
  [[nodiscard]] View machines() const;
  /// The programs that are on it, or on their way to it.
  [[nodiscard]] std::vector<PlacementView> placements_at(std::string_view machine) const;
  using Located = cluster::Located;
  /// None: it has no placement.
  [[nodiscard]] std::optional<Located> locate(std::string_view program) const;
  /// The same by the id of the placement, which outlives its program.
  [[nodiscard]] std::optional<Located> locate_placement(std::string_view id) const;

  /// Writes it. Gives the id of the migration that it begins, if any. Waits.
  [[nodiscard]] Result<std::string> carry_out(const Action& action);
  /// The machine is off for good. Its programs go on elsewhere; those whose state was only there begin anew. Waits.
  /// Errors: it answers, and has programs.
  [[nodiscard]] Result<void> forget(const std::string& machine);
  /// Writes a change, and has a round follow.
  void change(tenancy::Command command, Done<void> done);
  /// The same, blocking.
  [[nodiscard]] Result<void> change(const tenancy::Command& command);

  /// For calls to workers.
  [[nodiscard]] Link& link() { return paths_; }
  [[nodiscard]] const Registry& registry() const { return registry_; }
  [[nodiscard]] Workloads& workloads() { return workloads_; }
  [[nodiscard]] const Migrations& migrations() const { return migrations_; }
  [[nodiscard]] const Options& options() const { return options_; }
  [[nodiscard]] Scheduler& scheduler() const { return scheduler_; }
  /// Seconds that rounds have taken.
  [[nodiscard]] Histogram round_times() const;

 private:
  /// Starts and moves of one placement that have failed in a row.
  struct Failures {
    std::size_t count = 0;
    std::int64_t next_at = 0;
    std::string trouble = {};
  };
  static constexpr double round_bounds[] = {0.0001, 0.0005, 0.001, 0.005, 0.01, 0.05, 0.1};

  void keep_looking(const std::function<void()>& looked);
  /// One round. Gives the number of machines.
  [[nodiscard]] std::size_t look();
  void tell_silence(const View& view);
  void begin(const Action& action, Done<std::string> done);
  void note_failure(const std::string& placement, std::string trouble, bool is_of_start);
  void shorten_waits();
  void forget_failures(std::int64_t now);
  void remove(const tenancy::Placement& placement);
  [[nodiscard]] Result<void> check(const Registration& registration, const View& view) const;
  // coordinator_features.cpp
  [[nodiscard]] Result<void> check_feature_level(const Registration& registration) const;
  // coordinator_views.cpp
  /// With only those placements for which something may have to be planned.
  [[nodiscard]] View agenda();
  [[nodiscard]] MachineView view_of(std::shared_ptr<const tenancy::Machine> record) const;
  /// Fills View::tasks and View::independent for the tasks in View::placements.
  void add_siblings(View& view, const tenancy::Contents& contents) const;
  [[nodiscard]] std::vector<PlacementView> task_views(const std::string& pipeline,
                                                      const tenancy::Contents& contents) const;
  [[nodiscard]] View machines_in(const tenancy::Contents& contents) const;
  [[nodiscard]] PlacementView view_of(const std::shared_ptr<const tenancy::Placement>& record,
                                      const tenancy::Contents& contents) const;

  Registry& registry_;
  Scheduler& scheduler_;
  const Options options_;
  const std::shared_ptr<Signal> woken_;
  std::atomic<bool> ends_ = false;
  Roster roster_;
  WorkerPaths paths_;
  Workloads workloads_;
  Migrations migrations_;
  std::set<std::string> silent_;            // machines, as told; of the thread of the rounds
  BalanceSchedule balancing_;               // likewise
  std::int64_t failures_forgotten_at_ = 0;  // likewise

  mutable Mutex mutex_;
  std::map<std::string, Failures> failures_ VARPULIS_GUARDED_BY(mutex_);  // by placement
  std::set<std::string> long_waits_ VARPULIS_GUARDED_BY(mutex_);          // those of them that a success would shorten
  std::set<std::string> removing_ VARPULIS_GUARDED_BY(mutex_);
  Histogram round_times_ VARPULIS_GUARDED_BY(mutex_){round_bounds};
};

}  // namespace varpulis::cluster
