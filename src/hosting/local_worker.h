#pragma once
// The worker in this process: the programs of a Host, by their ids.
#include <atomic>
#include <map>
#include <memory>

#include "base/clock.h"
#include "base/mutex.h"
#include "hosting/host.h"
#include "hosting/letter_counts.h"
#include "hosting/work_queue.h"
#include "hosting/worker.h"

namespace varpulis::letters {
class LetterJournal;
}

namespace varpulis::hosting {

class Program;

class LocalWorker final : public Worker {
 public:
  struct Options {
    /// For assignments without a plan. Errors: the mistakes of the program.
    std::function<Result<std::shared_ptr<const plan::Plan>>(const Assignment& program)> compile = nullptr;
    /// Counts a dead letter that goes to a program as an event. Errors: the owner may take no more. Null: no limit.
    std::function<Result<void>(const std::string& owner)> admit = nullptr;
    /// Replaces Assignment::routes on a single server. May be null.
    std::function<std::vector<live::RouteSpec>(const Assignment& program)> routes_of = nullptr;
  };
  /// `host` and `clock` outlive the worker, which alone starts and ends the programs of the host.
  LocalWorker(Host& host, Clock& clock, Options options);
  /// Ends its programs, as if the process had been killed.
  ~LocalWorker() override;
  LocalWorker(const LocalWorker&) = delete;
  LocalWorker& operator=(const LocalWorker&) = delete;

  /// The process is about to end: requests do not wait for sinks any more, and replays end.
  void prepare_close();
  struct Closed {
    bool is_done = false;  // false: some programs took too long, and go on from an older checkpoint
    std::vector<std::string> errors = {};
    std::vector<std::string> undelivered = {};  // for which sinks the last checkpoints have rows, a sentence each
  };
  /// Saves the last checkpoints of all programs and stops them. Waits for `time` ns at most.
  [[nodiscard]] Closed close(std::int64_t time);

  [[nodiscard]] std::optional<Status> status(std::string_view id) const override;
  [[nodiscard]] std::vector<Reported> report() const override;
  [[nodiscard]] Shortage shortage() const override;
  [[nodiscard]] WorkerNumbers own_numbers() const override;
  [[nodiscard]] bool keeps_state() const override { return !host_.options().folder.empty(); }

  void start(Assignment program, Start how, Done<void> opened, Done<Recovery> started) override;
  void check(Assignment program, Done<void> done) override;
  void reload(Assignment program, Keep keep, Done<void> done) override;
  void pause(const std::string& id, std::function<void(std::vector<std::string>)> done) override;
  void end(const std::string& id, std::function<void()> done) override;
  void remove(const std::string& id, std::uint32_t number, Done<void> done) override;

  void take(std::string_view id, const std::vector<std::string_view>& events, const live::RequestKeys& keys,
            Done<Taken> done, const Lend& lend) override;
  [[nodiscard]] ResultFeed::Subscription follow(std::string_view owner, std::string id,
                                                ResultFeed::Listener listener) override;

  [[nodiscard]] Result<std::unique_ptr<StateExport>> export_state(const Assignment& program,
                                                                  StateExport::Purpose purpose) override;
  [[nodiscard]] Result<std::unique_ptr<StateImport>> import_state(Assignment program,
                                                                  StateImport::Purpose purpose) override;
  [[nodiscard]] Result<void> renew_row_numbers(const std::string& id) override;

  // local_worker_letters.cpp
  [[nodiscard]] bool stores_letters() const override { return keeps_state(); }
  void open_letters(const Assignment& program) override;
  void count_letters(std::vector<std::string> ids, std::function<void(std::vector<std::uint64_t>)> done) override;

  std::uint64_t drain() override { return chores_.drain() + replays_.drain(); }

 private:
  class Gate;
  using StateParts = std::shared_ptr<const std::vector<state::BlobName>>;
  /// One start of a program. A paused one stays, without its state, for its last numbers and results.
  struct Run {
    std::shared_ptr<Program> program = nullptr;  // null: there is none
    std::shared_ptr<Gate> gate = nullptr;
    std::shared_ptr<const std::vector<std::string>> streams = nullptr;
    StateParts parts = nullptr;
    std::uint64_t number = 0;
    bool has_source_tasks = false;  // they hold all state, so the pipeline itself takes no events
  };
  struct Entry {
    std::string owner;
    Run run = {};
    std::shared_ptr<letters::LetterJournal> letters = nullptr;        // null: there is only the file
    std::function<void(std::vector<std::string>)> pausing = nullptr;  // waits for the last checkpoint
  };

  void dispatch(Calls::Pending pending) override;
  void answer(const SnapshotCall& request, Done<Snapshot> done);
  void answer(RestoreCall request, Done<std::uint64_t> done);
  void answer(const NumbersCall& request, Done<Numbers> done);
  void answer(const RecentCall& request, const Done<Recent>& done);
  void answer(StartBackfillCall request, Done<BackfillStatus> done);
  void answer(const BackfillStatusCall& request, Done<BackfillStatus> done);
  // local_worker_looks.cpp
  void answer(const RecentEventsCall& request, Done<live::RecentEvents> done);
  void answer(const RecordedInputCall& request, Done<live::RecordedInput> done);
  void answer(const TaskProgressCall& request, Done<TaskProgress> done);
  void answer(const InspectCall& request, Done<engine::StatePage> done);
  void answer(const SampleCall& request, Done<Sample> done);
  void answer(const ListCheckpointsCall& request, Done<std::vector<CheckpointFile>> done);
  void answer(const StatePartsCall& request, const Done<StatePartsCall::Answer>& done);
  // local_worker_letters.cpp
  void answer(const ReadLettersCall& request, Done<letters::Letters::Page> done);
  void answer(const RemoveLettersCall& request, Done<std::uint64_t> done);
  void answer(const ReplayLettersCall& request, Done<letters::Replayed> done);

  [[nodiscard]] static Error not_here(std::string_view id);
  [[nodiscard]] Run run_of(std::string_view id) const;
  /// Errors: it is not here, or is paused.
  [[nodiscard]] Result<Run> unpaused(std::string_view id) const;
  void add_run(const Assignment& assigned, const plan::Plan& plan, StateParts parts, std::shared_ptr<Program> program);
  [[nodiscard]] static Status status_of(const Run& run);
  /// The id itself for a program that was never started here.
  [[nodiscard]] std::string owner_of(std::string_view id) const;

  // On a thread of chores_, one at a time for each owner.
  [[nodiscard]] Result<std::shared_ptr<const plan::Plan>> plan_of(const Assignment& program) const;
  void start_now(const Assignment& program, Start how, const Done<void>& opened, Done<Recovery> started);
  [[nodiscard]] Result<std::shared_ptr<Program>> open(const Assignment& program, Start how);
  void reload_now(const Assignment& program, Keep keep, Done<void> done);
  void begin_pause(const std::string& id, std::function<void(std::vector<std::string>)> done);
  void end_pause(const std::string& id, std::uint64_t run, const Result<void>& closed);
  void end_now(const std::string& id);

  [[nodiscard]] std::shared_ptr<const letters::Letters> letters_of(const std::string& id) const;
  void close_letters(const std::string& id);
  /// Calls `work` on a thread of chores_, once the file of dead letters has all that the program has found.
  void with_letters(const std::string& id, std::function<void(const letters::Letters&)> work);
  [[nodiscard]] Result<letters::Replayed> replay_now(const std::string& id, const Replay& replay,
                                                     const std::shared_ptr<const plan::Plan>& plan);

  Host& host_;
  Clock& clock_;
  const Options options_;
  LetterCounts letter_counts_;
  std::atomic<bool> ends_soon_ = false;

  mutable Mutex mutex_;
  std::map<std::string, Entry, std::less<>> entries_ VARPULIS_GUARDED_BY(mutex_);  // from start() to remove()
  std::uint64_t runs_ VARPULIS_GUARDED_BY(mutex_) = 0;

  WorkQueue chores_{2};   // two threads give each owner one, which keeps the order of its calls
  WorkQueue replays_{2};  // of dead letters, which wait for other systems, and of recent input
};

}  // namespace varpulis::hosting
