#pragma once
// All workers of a cluster as one hosting::Worker, so that a coordinator answers the routes of a server.
//
// What changes the life of a program goes through the directory and the workloads, and is answered when a report says that
// it has taken place. What needs the program itself is a call to its worker.
#include <list>

#include "cluster/coordinator/transfers.h"
#include "hosting/work_queue.h"
#include "hosting/worker.h"

namespace varpulis::cluster {

class RemoteWorkers final : public hosting::Worker {
 public:
  struct Compiled {
    std::shared_ptr<const plan::Plan> plan;
    std::vector<std::string> local_files;  // that it names, beside models of the coordinator
  };
  struct Options {
    /// Both may take a while. Errors: the mistakes of the program; as those of check().
    std::function<Result<Compiled>(const hosting::Assignment& program)> compile;
    std::function<Result<void>(const plan::Plan& plan)> check_connectors;
    std::string run;           // as for Deliveries
    std::string release = {};  // of this coordinator
  };
  /// The coordinator outlives it, and it outlives the rounds of the coordinator and the answers of the link.
  RemoteWorkers(Coordinator& coordinator, Options options);

  /// After each round of the coordinator.
  void look_after();
  /// Answers all that waits for workers, from now on.
  void close();
  /// What a worker has sent for listeners.
  void give(std::vector<RelayedResults> results);
  /// Of first starts.
  [[nodiscard]] Durations deployments() const;
  [[nodiscard]] Transfers& transfers() { return transfers_; }

  [[nodiscard]] std::optional<hosting::Status> status(std::string_view id) const override;
  [[nodiscard]] std::vector<hosting::Reported> report() const override;
  [[nodiscard]] hosting::Shortage shortage() const override;
  [[nodiscard]] hosting::WorkerNumbers own_numbers() const override { return {}; }
  [[nodiscard]] bool keeps_state() const override { return true; }

  // remote_workers_life.cpp
  void start(hosting::Assignment program, Start how, Done<void> opened, Done<hosting::Recovery> started) override;
  void check(hosting::Assignment program, Done<void> done) override;
  void reload(hosting::Assignment program, Keep keep, Done<void> done) override;
  void pause(const std::string& id, std::function<void(std::vector<std::string>)> done) override;
  void end(const std::string& id, std::function<void()> done) override;
  void remove(const std::string& id, std::uint32_t number, Done<void> done) override;

  void take(std::string_view id, const std::vector<std::string_view>& events, const live::RequestKeys& keys,
            Done<hosting::Taken> done, const hosting::Lend& lend) override;
  [[nodiscard]] hosting::ResultFeed::Subscription follow(std::string_view owner, std::string id,
                                                         hosting::ResultFeed::Listener listener) override;
  void count_letters(std::vector<std::string> ids, std::function<void(std::vector<std::uint64_t>)> done) override;

  [[nodiscard]] Result<std::unique_ptr<hosting::StateExport>> export_state(
      const hosting::Assignment& program, hosting::StateExport::Purpose purpose) override;
  [[nodiscard]] Result<std::unique_ptr<hosting::StateImport>> import_state(
      hosting::Assignment program, hosting::StateImport::Purpose purpose) override;
  [[nodiscard]] Result<void> renew_row_numbers(const std::string& id) override {
    return transfers_.renew_row_numbers(id);
  }

  std::uint64_t drain() override { return chores_.drain(); }

 private:
  /// Is asked after each round until it says true. `is_late`: for the last time.
  using Condition = std::function<bool(bool is_late)>;
  struct Wait {
    std::int64_t end = 0;
    Condition condition;
  };
  struct KnownPlan {
    std::shared_ptr<const tenancy::Program> program;
    std::shared_ptr<const plan::Plan> plan;
  };
  struct CompiledVersion {
    std::string pipeline, source;
    Compiled result;
  };

  void wait_until(std::int64_t patience, Condition condition);
  /// Errors: why its machine cannot be asked.
  [[nodiscard]] Result<Located> reachable(std::string_view id) const;
  template <typename Call>
  void ask(std::string_view id, const Call& call, Done<typename Call::Answer> done);
  void dispatch(hosting::Calls::Pending pending) override;
  // The calls that need more than forwarding.
  void ask(std::string_view id, const hosting::RecentCall& request, Done<hosting::Recent> done);
  void ask(std::string_view id, const hosting::NumbersCall& request, Done<hosting::Numbers> done);
  /// Fails for a worker of another release, which may migrate state by other rules than the caller.
  void ask(std::string_view id, const hosting::StatePartsCall& request, Done<hosting::StatePartsCall::Answer> done);
  [[nodiscard]] hosting::ResultFeed& feed_of(std::string_view owner);
  /// Null: this version has not been compiled. Tasks share the plan of their pipeline.
  [[nodiscard]] std::shared_ptr<const plan::Plan> known_plan(const tenancy::Program& program) const;
  void add_plan(const std::shared_ptr<const tenancy::Program>& program, hosting::Numbers numbers,
                Done<hosting::Numbers> done);

  // remote_workers_life.cpp; on a thread of chores_.
  /// Errors: also that this version needs files, and the placement is not made for that.
  [[nodiscard]] Result<Compiled> compile(const hosting::Assignment& program);
  /// Tasks start and reload right after their pipeline, and reuse its result.
  [[nodiscard]] Result<Compiled> compile_once(const hosting::Assignment& program);
  [[nodiscard]] Result<void> add_placement(const hosting::Assignment& program, bool has_files);
  /// Gives the generation below that of the start.
  [[nodiscard]] Result<std::uint64_t> ask_for_start(const hosting::Assignment& program, Start how);
  void await_start(const std::string& id, std::uint64_t generation, Done<void> opened, Done<hosting::Recovery> started);
  void await_reload(const hosting::Assignment& version, Keep keep, const Done<void>& done);
  /// Until its machine has closed it, or is silent.
  void await_end(const std::string& placement, std::function<void(std::vector<std::string> notes)> done);

  Coordinator& coordinator_;
  const Options options_;
  Deliveries deliveries_;
  Transfers transfers_{coordinator_, deliveries_};

  mutable Mutex mutex_;
  std::list<Wait> waits_ VARPULIS_GUARDED_BY(mutex_);
  bool is_closed_ VARPULIS_GUARDED_BY(mutex_) = false;
  std::map<std::string, hosting::ResultFeed, std::less<>> feeds_ VARPULIS_GUARDED_BY(mutex_);  // by owner
  std::map<std::string, KnownPlan, std::less<>> plans_ VARPULIS_GUARDED_BY(mutex_);            // by pipeline
  CompiledVersion last_compiled_ VARPULIS_GUARDED_BY(mutex_);
  std::uint64_t last_proposal_ VARPULIS_GUARDED_BY(mutex_) = 0;
  Durations deployments_ VARPULIS_GUARDED_BY(mutex_);

  hosting::WorkQueue chores_{2};
};

}  // namespace varpulis::cluster
