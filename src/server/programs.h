#pragma once
// Deploying, changing, pausing and removing pipelines. Each change is in the directory before the worker makes it.
#include <atomic>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/mutex.h"
#include "hosting/worker.h"
#include "server/compiler.h"
#include "server/state_changes.h"
#include "server/turns.h"
#include "telemetry/log.h"
#include "tenancy/directory.h"

namespace varpulis::server {

/// Functions with `done` compile at most, and call it on any thread; it must not wait. Those that change something and
/// have no `done` wait for the directory and the worker: they are for the main thread and slow handlers.
class Programs {
 public:
  using ProgramPtr = std::shared_ptr<const tenancy::Program>;
  using Done = std::function<void(Result<void>)>;

  /// All outlive this.
  Programs(tenancy::Directory& directory, hosting::Worker& worker, const Compiler& compiler, const TenantFiles& files,
           Clock& clock, hosting::WorkQueue& work, tenancy::Chance chance);

  /// Starts what ran when the server ended, or when the tenant was closed; an empty one: of all. Errors stop a
  /// pipeline, not the server: they are among the troubles.
  void take_up(const std::string& tenant = {});
  /// Ends what runs of tenants that are closed, or gone.
  void end_closed();
  /// Restarts pipelines that a full disk or a lost task has stopped, with backoff. Called periodically, while the disk
  /// is not full.
  void retry_transient_failures();
  /// What went wrong since the last call, a sentence each.
  [[nodiscard]] std::vector<std::string> take_troubles();

  struct Deployed {
    ProgramPtr program = nullptr;  // null: it was not
    std::optional<Mistakes> mistakes = {};
    std::optional<Error> error = {};
    std::size_t streams = 0;
    std::optional<StateChanges> changes = {};  // of another version; with `error`: it was refused for these
    std::vector<std::string> warnings = {};    // see Compiler::Compiled::file_warnings
  };
  using Answer = std::function<void(Deployed)>;
  /// What is wrong with a program; nothing: all is well. It is not deployed.
  [[nodiscard]] std::optional<Mistakes> mistakes_in(const std::string& tenant, const std::string& name,
                                                    const std::string& source) const;
  /// `done` is called when it takes events. `affinity`: as in hosting::Assignment. An empty `id` is generated.
  void deploy(const std::string& tenant, const std::string& name, const std::string& given, Answer done,
              std::string affinity = {}, const tenancy::Partitioning& partitioning = {}, bool awaits_backfill = false,
              const std::string& id = {});
  enum class Resets : std::uint8_t { allowed, refused };
  /// Another version takes over, with all of the state that still has a meaning. One that cannot be opened is refused
  /// as by deploy(), and the version before stays as it is. A paused pipeline stays paused, and resumes with it.
  void reload(const tenancy::Program& program, const std::string& source, Resets resets, Answer done);
  /// The same for a stored version, which has all its files and inherits none.
  void roll_back(const tenancy::Program& program, const std::string& source, Resets resets, Answer done) {
    reload(program, source, resets, nullptr, std::move(done));
  }
  /// The text that reload() would store: see with_stored_files().
  [[nodiscard]] Result<std::string> next_source(const tenancy::Program& program, const std::string& source) const;
  /// The same for copies of a pipeline of the administration, whose ids are given. A trial is no more than that: unless
  /// the version runs when the call returns, it never does.
  enum class Copying : std::uint8_t { trial, for_good };
  [[nodiscard]] Deployed deploy_copy(tenancy::Program program, Copying copying);
  [[nodiscard]] Deployed reload_copy(const tenancy::Program& program, const std::string& source, Copying copying);
  /// Whether the connectors of a program can be opened, as far as that is known without starting them.
  [[nodiscard]] Result<void> check_connectors(const std::string& tenant, const std::string& name,
                                              const std::string& source) const;
  void remove(const ProgramPtr& program, Done done);
  [[nodiscard]] Result<void> remove(const ProgramPtr& program);
  /// With its sub-tenants, its pipelines, its files and all that the pipelines have kept.
  [[nodiscard]] Result<void> remove_tenant(const std::string& id);

  // programs_preview.cpp
  void inspect_state(const std::string& id, std::function<void(HeldState)> done);
  /// The changes that roll_back() would make now.
  void preview(const ProgramPtr& program, const std::string& source, Answer done);
  /// As WorkQueue::drain().
  std::uint64_t drain() { return estimates_.drain(); }

  // programs_partitions.cpp
  /// Returns the partitioning that deploy() would store, or why it would refuse.
  [[nodiscard]] Result<tenancy::Partitioning> check_partitioning(const std::string& tenant, const std::string& name,
                                                                 const std::string& source,
                                                                 const tenancy::Partitioning& requested) const;
  /// Whether a version can run with a stored partitioning.
  [[nodiscard]] static Result<void> check_fits(const plan::Plan& plan, const tenancy::Partitioning& partitioning);
  /// Changes the partitioning and keeps all state. Fails with `already_exists` if `program` is outdated by then.
  /// `reason` is for the log. In independent mode, it only stores the numbers of workers; the coordinator moves the tasks.
  void scale(const ProgramPtr& program, tenancy::Partitioning partitioning, std::string reason, Done done);

  // programs_pause.cpp
  /// `done` is called when its last checkpoint is saved and its connectors are closed. The worker keeps state.
  void pause(const std::string& id, Done done);
  /// A pipeline that is paused, or has stopped, goes on from its state. Errors: those of a start; it is not paused then,
  /// but has stopped with that reason.
  void resume(const std::string& id, Done done);
  /// Answers calls of resume() whose pipeline is slow to start: it has a backlog, or waits for a sink. Now and then.
  void answer_slow_resumes();

  // For moves and restores.
  /// Null: a change of the pipeline is under way.
  [[nodiscard]] Turns::Turn try_turn(const std::string& id) { return turns_.try_take(id); }
  /// Starts it as it is stored, unless it runs or is paused, or its tenant is closed.
  void start_stored(const std::string& id, const Turns::Turn& turn);
  [[nodiscard]] Result<void> check_quota(const std::string& tenant, const plan::Plan& plan) const;
  [[nodiscard]] static hosting::Assignment assignment_of(const tenancy::Program& program);
  /// A line in the log, behind the name of the pipeline.
  void note(const tenancy::Program& program, std::string_view what,
            telemetry::LogLevel level = telemetry::LogLevel::info) const {
    log(log_, program, what, level);
  }

  /// `status`: what the worker says of it.
  [[nodiscard]] static bool is_paused(const tenancy::Program& program, const std::optional<hosting::Status>& status);
  /// Why the stored version of a pipeline does not run; empty: it does, or nothing is wrong with it.
  [[nodiscard]] static hosting::Cause failure_of(const tenancy::Program& program,
                                                 const std::optional<hosting::Status>& status);

  /// From now on the log has a line for each change of a pipeline. It outlives the worker. Before take_up().
  void log_to(telemetry::Log& log) { log_ = &log; }
  /// For take_troubles().
  void tell(std::string trouble);

 private:
  using Turn = Turns::Turn;
  using Plan = std::shared_ptr<const plan::Plan>;

  [[nodiscard]] static Error gone(const std::string& id);
  static void log(telemetry::Log* to, const tenancy::Program& program, std::string_view what,
                  telemetry::LogLevel level = telemetry::LogLevel::info);
  static void log_recovery(telemetry::Log* to, const tenancy::Program& program, const hosting::Recovery& recovery);

  [[nodiscard]] Result<void> check_same_source_keys(const tenancy::Program& program, const plan::Plan& next) const;
  [[nodiscard]] Result<void> check_same_task_keys(const tenancy::Program& program, const plan::Plan& next) const;
  void set_workers(const ProgramPtr& program, const tenancy::Partitioning& partitioning, std::string reason, Done done);
  [[nodiscard]] static Result<tenancy::Partitioning> initial_partitioning(const plan::Plan& plan,
                                                                          tenancy::Partitioning requested);

  /// `done` is called once: when the pipeline takes events, or cannot.
  void start(hosting::Assignment program, hosting::Worker::Start how, hosting::Worker::Done<hosting::Recovery> done);
  /// As start_stored(), unless it is being changed.
  void start_again(const std::string& id) VARPULIS_REQUIRES(lives_);
  /// Writes a new pipeline, starts it, and removes it again if that fails.
  void add(tenancy::Program program, const Plan& plan, bool waits_for_start, Answer done, std::string affinity = {});
  /// As remove(), without a line in the log.
  void forget(const tenancy::Program& program, Done done);
  /// Keeps why a pipeline does not run, for the API; empty: it does.
  void note_reason(const std::string& id, std::string_view reason, std::function<void()> done);
  [[nodiscard]] static std::string stored_reason(std::string_view reason);

  /// `is_decided` is set by the first of two: the pipeline, which then takes the version, or the caller, which has
  /// waited long enough. May be null.
  void reload(const tenancy::Program& program, const std::string& source, Resets resets,
              std::shared_ptr<std::atomic<bool>> is_decided, Answer done);
  void find_changes(const ProgramPtr& program, const Plan& next, std::function<void(StateChanges)> done);
  // With the turn of the pipeline.
  void replace(const ProgramPtr& before, const hosting::Assignment& version, StateChanges changes,
               const std::shared_ptr<std::atomic<bool>>& is_decided, Answer done);
  void replace_running(const hosting::Assignment& version, std::shared_ptr<std::atomic<bool>> is_decided, Done done);
  void replace_stopped(const tenancy::Program& before, const hosting::Assignment& version, Done done);
  void replace_paused(const hosting::Assignment& version, Done done);
  void start_resumed(const ProgramPtr& program, const Turn& turn, Done done);
  void answer_resume(std::uint64_t number, const Result<void>& result);

  tenancy::Directory& directory_;
  hosting::Worker& worker_;
  const Compiler& compiler_;
  const TenantFiles& files_;
  Clock& clock_;
  tenancy::Chance chance_;
  telemetry::Log* log_ = nullptr;
  Turns turns_;

  Mutex lives_;  // held while the server itself starts or ends pipelines; taken before mutex_
  struct Retry {
    std::int64_t at = 0, pause = 0;
  };
  std::map<std::string, Retry> retries_ VARPULIS_GUARDED_BY(lives_);  // by id of the pipeline

  Mutex mutex_;
  std::vector<std::string> troubles_ VARPULIS_GUARDED_BY(mutex_);
  struct Resume {
    std::optional<std::int64_t> opened_at;  // Clock::now()
    Turn turn;
    Done done;
  };
  std::map<std::uint64_t, Resume> resumes_ VARPULIS_GUARDED_BY(mutex_);  // that are not answered yet
  std::uint64_t last_resume_ VARPULIS_GUARDED_BY(mutex_) = 0;

  hosting::WorkQueue estimates_{1};  // separate, because slow handlers wait for it
};

}  // namespace varpulis::server
