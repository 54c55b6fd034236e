#pragma once
// All programs of a process, and the folder in which they keep their state.
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "base/mutex.h"
#include "hosting/disk_room.h"
#include "hosting/local_task.h"
#include "hosting/memory_budget.h"
#include "hosting/memory_watch.h"
#include "hosting/program.h"
#include "live/input_watch.h"

namespace varpulis::hosting {

class Host {
 public:
  struct Options {
    std::string folder;  // empty: nothing is kept
    std::size_t threads = 2;
    std::int64_t checkpoint_interval = 60 * ns_per_s;
    Limits limits = {};
    MemoryLimits memory = {};
    std::function<std::string(const std::string& owner)> tenant_of = nullptr;  // whose memory an owner uses; null: its own
    std::function<void(const std::string& id, const Error& cause)> stopped = nullptr;  // a program has, by itself; on its thread
    /// For the log of the process; on the thread of the program.
    std::function<void(const std::string& id, std::string_view warning)> warned = nullptr;
    std::function<Allowance(const std::string& owner, std::uint64_t events)> allow = nullptr;  // as that of Surroundings; outlives the host
    catalog::PermissionsPtr permissions = nullptr;  // of all programs
    std::string release = "none";                   // as that of Surroundings
    AlertOutlet* alerts = nullptr;                  // likewise; outlives the host
    std::size_t recent_input_bytes = 0;             // of each program; all together get a sixteenth of the memory
    const live::InputWatch* leader_watch = nullptr;  // as that of Surroundings; outlives the host
    live::RouteConnector* routes = nullptr;          // likewise
    /// Connects a partitioned pipeline to its tasks. Null: they run in this process.
    std::function<std::shared_ptr<TaskGroup>(const Assignment& pipeline)> link_tasks = nullptr;
  };
  /// `catalog` and `clock` outlive the host. Errors: another process has the folder, or it cannot be used.
  [[nodiscard]] static Result<std::unique_ptr<Host>> open(const catalog::Catalog& catalog, Clock& clock, Options options);
  /// Stops what runs, as if the process had been killed.
  ~Host();
  Host(const Host&) = delete;
  Host& operator=(const Host&) = delete;

  /// The program goes on from what it has kept, if anything. `owner`: whose programs share their portion of the processor.
  [[nodiscard]] Result<std::shared_ptr<Program>> start(const std::string& owner, std::string id, std::string name,
                                                       std::uint32_t number, std::shared_ptr<const plan::Plan> plan,
                                                       Opening opening = Opening::plain, Tenure tenure = {});
  [[nodiscard]] TaskSet tasks_of(const Assignment& program);
  [[nodiscard]] TaskPool& task_pool() { return task_pool_; }
  /// Null: it does not run here.
  [[nodiscard]] std::shared_ptr<Program> find(std::string_view id) const;
  [[nodiscard]] std::vector<std::shared_ptr<Program>> programs() const;
  /// What all programs of an owner give out. Lives as long as the host.
  [[nodiscard]] ResultFeed& results_of(std::string_view owner) { return owner_named(owner).results; }
  /// Ends it at once, if it runs. start() goes on from what it has kept.
  void end(std::string_view id);
  /// Ends it, and removes all that it has kept, whether it runs or not. `number` is that in the journal.
  [[nodiscard]] Result<void> remove(std::string_view id, std::uint32_t number);
  /// Ends it, and start() tries it again although the process had crashed with it: it is another version now. Gives what was noted of the crash.
  [[nodiscard]] std::optional<live::StopNote> forgive(std::string_view id);
  /// Takes that back: the other version could not start.
  [[nodiscard]] Result<void> blame(std::string_view id, const live::StopNote& note) const { return live::write_stop_note(folder_of(id), note); }
  /// Does `work`, such as compiling the program of that id, before start(). Errors as those of hosting::prepare().
  [[nodiscard]] Result<void> prepare(std::string_view id, const std::function<void()>& work) const;
  /// Empty: nothing is kept.
  [[nodiscard]] std::string folder_of(std::string_view id) const;
  /// Of the state of a program. Makes its folder if need be.
  [[nodiscard]] Result<std::string> identity_of(const std::string& id, std::uint32_t number) const;
  /// The file of the dead letters of a program, whether it runs or not; empty: nothing is kept.
  [[nodiscard]] std::string dead_letters_of(std::string_view id) const {
    return options_.folder.empty() ? std::string() : folder_of(id) + std::string(live::dead_letters_name);
  }
  /// Saves the last checkpoints of all programs and stops them; the errors, a sentence each. False: some were not done in that time, and go on from an
  /// older one.
  [[nodiscard]] bool close(std::int64_t time, std::vector<std::string>& errors);

  /// Several times a second, on one thread: sees to room on the disk and in memory. Gives a sentence for each change.
  [[nodiscard]] std::vector<std::string> look_after();
  /// Null: nothing is kept.
  [[nodiscard]] const DiskRoom* disk_room() const { return disk_room_.get(); }
  [[nodiscard]] const MemoryBudget& memory() const { return *memory_; }
  [[nodiscard]] MemoryBudget& memory() { return *memory_; }

  [[nodiscard]] const catalog::Catalog& catalog() const { return catalog_; }
  [[nodiscard]] const Options& options() const { return options_; }
  [[nodiscard]] journal::Journal* journal() const { return journal_.get(); }
  [[nodiscard]] journal::SharedJournal* shared_journal() const { return shared_journal_.get(); }

 private:
  Host(const catalog::Catalog& catalog, Clock& clock, Options options);
  void share_recent_input();

  const catalog::Catalog& catalog_;
  Clock& clock_;
  Options options_;
  std::unique_ptr<journal::Disk> disk_;
  std::unique_ptr<journal::Journal> journal_;
  std::unique_ptr<journal::SyncThread> syncs_;
  std::unique_ptr<journal::SharedJournal> shared_journal_;
  std::unique_ptr<DiskRoom> disk_room_;
  std::unique_ptr<MemoryWatch> memory_watch_;  // null: the process has no limit
  std::unique_ptr<MemoryBudget> memory_;
  bool was_short_of_memory_ = false;
  live::InputWatch process_watch_;
  std::atomic<std::size_t> recent_input_used_ = 0;
  TaskPool task_pool_{options_.threads};
  // Programs that ask others for answers wait for them, with their thread.
  std::unique_ptr<Executor> executor_, waiting_executor_;
  struct Owner {
    Executor::Group working, waiting;
    ResultFeed results;
  };
  [[nodiscard]] Owner& owner_named(std::string_view name);
  mutable Mutex mutex_;
  std::map<std::string, std::unique_ptr<Owner>, std::less<>> owners_ VARPULIS_GUARDED_BY(mutex_);
  std::map<std::string, std::shared_ptr<Program>, std::less<>> programs_ VARPULIS_GUARDED_BY(mutex_);
};

}  // namespace varpulis::hosting
