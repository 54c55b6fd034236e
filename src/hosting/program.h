#pragma once
// A deployed program among others in one process.
#include <atomic>
#include <deque>
#include <functional>
#include <list>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "base/mutex.h"
#include "engine/engine.h"
#include "hosting/alert_collector.h"
#include "hosting/backfill_status.h"
#include "hosting/disk_room.h"
#include "hosting/epoch_limit.h"
#include "hosting/executor.h"
#include "hosting/lend.h"
#include "hosting/memory_budget.h"
#include "hosting/memory_watch.h"
#include "hosting/replica.h"
#include "hosting/results.h"
#include "hosting/saver.h"
#include "hosting/state_scale.h"
#include "hosting/stream_samples.h"
#include "hosting/task_group.h"
#include "hosting/task_role.h"
#include "hosting/worker_values.h"
#include "journal/shared_journal.h"
#include "letters/letter_journal.h"
#include "live/checkpoints.h"
#include "live/input_watch.h"
#include "live/instance.h"
#include "live/meter.h"
#include "live/recent_events.h"
#include "live/recent_input.h"
#include "live/stop_notes.h"

namespace varpulis::hosting {

class BackfillJob;
class StateSnapshots;

/// In the folder of a program: its checkpoints; how much memory their state needs, of which their size says little.
inline constexpr std::string_view checkpoints_name = "state", state_size_name = "/state-bytes";

/// The dead letters of the pipeline whose state is in `directory`.
[[nodiscard]] std::shared_ptr<letters::LetterJournal> letters_in(const std::string& directory,
                                                                 std::shared_ptr<journal::ProgramJournal> journal,
                                                                 Clock& clock, bool is_replicated);

enum class Opening : std::uint8_t {
  plain,
  sources_first,  // before it takes what the journal has: a version that cannot run then changes nothing
  as_standby,     // as in live::Instance::Options
};

/// By what right a program runs in a cluster; as in Assignment.
struct Tenure {
  std::uint64_t generation = 0;
  std::shared_ptr<Replica> replica = nullptr;
  bool awaits_backfill = false;
  TaskSet tasks = {};  // of its first version
  TaskRole role = {};
};

/// What one program may use, beside memory.
struct Limits {
  std::uint64_t fuel = 1'000'000;  // instructions of one call of a user function
  std::int64_t idle_timeout = engine::EngineOptions().idle_timeout, max_delay = 0;  // as in engine::EngineOptions
};

/// What all programs of a process use. Outlives them.
struct Surroundings {
  const catalog::Catalog& catalog;
  Clock& clock;
  Executor& executor;
  Executor& savers;  // threads that may wait for the disk
  MemoryBudget& memory;
  MemoryWatch* memory_watch = nullptr;  // null: the process has no limit
  Limits limits = {};
  std::function<void(const std::string& id, const Error& cause)> stopped = nullptr;  // a program has, by itself; on its thread
  /// For the log of the process; on any thread.
  std::function<void(const std::string& id, std::string_view warning)> warned = nullptr;
  /// Asked before each step of a program with connectors, with the events that they have brought since the last time. Null: nothing is limited.
  std::function<Allowance(std::uint64_t events)> allow = nullptr;
  journal::SharedJournal* journal = nullptr;  // null: nothing is kept, in no folder either
  const DiskRoom* disk = nullptr;  // null as the journal is
  std::int64_t checkpoint_interval = 60 * ns_per_s;
  catalog::PermissionsPtr permissions = nullptr;
  std::string release = "none";  // of this program; after another one programs are tried again that had crashed
  Opening opening = Opening::plain;
  Tenure tenure = {};
  AlertOutlet* alerts = nullptr;                              // null: they are not stored
  std::shared_ptr<live::RecentInput> recent_input = nullptr;  // of this program; null: it is not kept
  const live::InputWatch* process_watch = nullptr;  // confirmed while the process runs and has disk space; may be null
  const live::InputWatch* leader_watch = nullptr;   // confirmed while the leader reaches this worker; may be null
  live::RouteConnector* routes = nullptr;           // null: no pipeline has routes
};

/// The names and places of a program, which never change.
struct Identity {
  std::string id, name;
  std::uint32_t number = 0;  // under which the journal of this machine has its entries
  std::string state_id;      // live/identity.h
  std::string folder;        // for its checkpoints and dead letters; empty: nothing is kept
  Executor::Group* group = nullptr;  // whose time it uses
  Executor::Group* saving_group = nullptr;  // likewise, of the savers
  ResultFeed* owner = nullptr;              // gets its results, too; may be null
  std::string tenant = {};           // whose memory it uses
};

/// Runs when there is something to do, on a thread of the executor. All its functions may be called on any thread.
class Program final : Executor::Task, public std::enable_shared_from_this<Program> {
 public:
  enum class State : std::uint8_t { starting, running, stopped };

  /// Goes on from what `who.folder` and the journal have. Errors: its connectors cannot be opened, or what was kept cannot be read.
  [[nodiscard]] static Result<std::unique_ptr<Program>> start(Identity who, std::shared_ptr<const plan::Plan> plan, const Surroundings& surroundings);
  /// Without another checkpoint: as if the process had been killed.
  ~Program();
  Program(const Program&) = delete;
  Program& operator=(const Program&) = delete;

  /// Events as JSON objects that name their type. They are safe, and all that they set off at once is out, when `done` is called, on the thread of the
  /// program. Errors: it has stopped, or so much waits already.
  /// With `lend` that may be the caller's thread; it needs a program that is owned by shared pointers.
  void take(const std::vector<std::string_view>& events, std::function<void(Result<Taken>)> done,
            const Lend& lend = nullptr, const live::RequestKeys& keys = {});

  /// Calls `done` once it has taken up its work, or cannot, on its thread.
  void when_started(std::function<void(const Result<void>&)> done);
  /// Calls `work` between two steps, on the thread of the program; once that has ended, here.
  void between_steps(std::function<void()> work);
  /// The same for another version or another state, which wait as live::Instance::change_waits_until() says.
  void when_changeable(std::function<void()> change);
  /// Stores a version, and calls what it is given when that is done or has failed, on any thread.
  using Keep = std::function<void(std::function<void(Result<void>)> kept)>;
  using Reloaded = std::function<void(Result<std::vector<plan::StreamChange>>)>;
  /// Another version of the program takes its place, with all of the state that still has a meaning. `keep` is called
  /// when that version has everything open; until it answers the program takes no event, and needs no thread. Errors:
  /// those of start() and when_started() for that version, and those of `keep`; the version before goes on then, unless
  /// its state cannot be saved. If a backfill for this `source` is ready, the version gets its state.
  void reload(std::shared_ptr<const plan::Plan> plan, Keep keep, Reloaded done, TaskSet tasks = {},
              std::string source = {});
  /// For `work` of between_steps(), as are the next ones. The state as bytes, for restore(), here or elsewhere.
  void snapshot(const std::function<void(Result<Snapshot>)>& done);
  /// The same for a reader on another thread. The memory for the bytes and for loading them is claimed until the
  /// result is destroyed.
  void copy_state(const std::function<void(Result<std::shared_ptr<const std::string>>)>& done);
  /// The state becomes that one. Streams that it does not know begin anew.
  [[nodiscard]] Result<void> restore(std::string_view snapshot);
  [[nodiscard]] Numbers numbers();
  /// As Worker::sample().
  [[nodiscard]] Result<Sample> sample(const std::string& name);
  /// What it could not read, or get rid of, so far is in its file of dead letters.
  void write_dead_letters();
  [[nodiscard]] std::shared_ptr<const plan::Plan> plan() const { return plan_; }

  // program_backfill.cpp. For `work` of between_steps(); see StartBackfillCall.
  struct BackfillRequest {
    std::string id, source;
    std::shared_ptr<const plan::Plan> plan;
    EventTime from;
    std::vector<std::string> streams;
  };
  [[nodiscard]] Result<BackfillStatus> start_backfill(BackfillRequest request);
  [[nodiscard]] BackfillStatus backfill_status();

  // program_peers.cpp. For `work` of between_steps().
  [[nodiscard]] TaskProgress progress();
  /// Holds the idle clock for a limited time, or releases it.
  void await_peers(bool is_waiting);

  // program_move.cpp. For `work` of between_steps(), up to take_over(); errors: also that it does not run.
  /// The next one of its engine.
  [[nodiscard]] Result<std::uint64_t> position();
  /// Asks for a checkpoint, which is there when has_saved() says so of the result.
  [[nodiscard]] Result<std::uint64_t> save_soon();
  [[nodiscard]] Result<bool> has_saved(std::uint64_t position);
  /// Another worker can go on from the newest checkpoint. Until end_move() version and state cannot be replaced.
  [[nodiscard]] Result<void> begin_move();
  void end_move() { is_moving_ = false; }
  /// As in live::Instance. A standby refuses events.
  [[nodiscard]] Result<live::Handover> hand_over();
  [[nodiscard]] Result<void> take_over(const live::Handover& handover);
  /// A standby takes what the journal has before this position.
  void follow(std::uint64_t position);
  [[nodiscard]] bool has_followed(std::uint64_t position) const { return followed_ > position; }
  /// Whether a call of take() waits for its answer.
  [[nodiscard]] bool has_requests() const;

  /// The process is about to end: requests do not wait for sinks any more.
  void prepare_close();
  /// For which sinks the last checkpoint has rows, a sentence each. Once close() is done.
  [[nodiscard]] std::vector<std::string> undelivered() const;
  /// It takes a step soon, to see what has changed around it.
  void wake() { surroundings_.executor.wake(*this); }
  /// Saves a last checkpoint and stops; `done` is called when that is over, on any thread.
  void close(std::function<void(Result<void>)> done);

  /// Stops it at once; what it took since the last checkpoint stays in the journal. Not on its own thread.
  void end();

  [[nodiscard]] const Identity& who() const { return who_; }
  [[nodiscard]] State state() const { return state_; }
  /// It still takes up what it had accepted before it was started, and does not wait for others with that.
  [[nodiscard]] bool is_taking_up() const { return state_ == State::starting && !is_held_up_; }
  /// For `done` of when_started().
  [[nodiscard]] const Recovery& recovered() const { return recovered_; }
  /// Why it has stopped.
  [[nodiscard]] std::string failure() const { return stop_cause().message; }
  /// As Status::failure, Status::stall and Status::degradation.
  [[nodiscard]] Cause stop_cause() const;
  [[nodiscard]] Cause stall() const;
  [[nodiscard]] Cause degradation() const;
  /// Between steps: what a replay of recent_input() needs, without the entries.
  [[nodiscard]] live::RecordedInput replay_settings();
  [[nodiscard]] const std::shared_ptr<live::RecentInput>& recent_input() const { return surroundings_.recent_input; }
  /// Null without a state directory.
  [[nodiscard]] const std::shared_ptr<letters::LetterJournal>& dead_letters() const { return dead_letters_; }
  [[nodiscard]] ResultFeed& results() { return results_; }
  [[nodiscard]] std::uint64_t events() const { return events_; }
  [[nodiscard]] std::uint64_t outputs() const { return outputs_; }
  [[nodiscard]] std::uint64_t bad_records() const { return bad_records_; }

 private:
  static constexpr std::size_t requests_max = 10'000;

  class Sink;
  /// Gives until when the others wait.
  [[nodiscard]] Next release_changes();
  struct Stored;
  /// A reload that waits for the store.
  struct Reload {
    std::shared_ptr<Stored> stored;
    Reloaded done;
    std::shared_ptr<TaskGroup> tasks;
    std::optional<live::BackfilledState> backfilled;  // without its saved state
  };
  struct ReloadRequest {
    std::shared_ptr<const plan::Plan> plan;
    Keep keep;
    Reloaded done;
    TaskSet tasks;
    std::string source;
  };
  /// A backfill from the sources.
  struct Backfilling {
    Backfilling();
    ~Backfilling();

    std::unique_ptr<BackfillJob> job;
    std::string source;
    bool has_targets = false;
    bool adds_sources = false;            // the job may read splits that the pipeline does not
    std::optional<ReloadRequest> reload;  // waits for the last pass
    bool needs_pass = false;              // before the last one
    bool is_holding = false;              // the last pass is under way, so the pipeline takes no step
    std::int64_t asked_at = 0, pass_began_at = 0, reload_deadline = 0;
  };
  using StateRead = std::function<void(const Result<void>&)>;
  struct PendingRead {
    std::future<Result<void>> result;
    StateRead done;
  };
  struct Request {
    std::uint64_t last = 0;  // number of its last event
    Taken answer;
    std::function<void(Result<Taken>)> done;
  };

  Program(Identity who, std::shared_ptr<const plan::Plan> plan, const Surroundings& surroundings);
  [[nodiscard]] Result<void> open();
  [[nodiscard]] live::CheckpointStore* open_checkpoint_store();
  [[nodiscard]] live::Instance::Options instance_options();
  [[nodiscard]] Result<void> resume();
  [[nodiscard]] Result<void> judge(const live::Past& past);
  [[nodiscard]] const TaskRole& role() const { return surroundings_.tenure.role; }
  // program_room.cpp
  [[nodiscard]] std::optional<Error> lack_of_room() const;
  [[nodiscard]] bool may_save();
  void refuse_stuck_requests();
  [[nodiscard]] bool may_load();
  [[nodiscard]] Result<void> write_checkpoint(const std::function<Result<void>()>& write, std::uint64_t state_bytes,
                                              std::uint64_t claimed_bytes);
  [[nodiscard]] bool wait_to_save_last();
  [[nodiscard]] Result<void> claim_for_request(std::uint64_t bytes);
  /// Saving streams the state, except that of tasks.
  [[nodiscard]] std::uint64_t serialized_bytes() const;
  void note_buffers();
  void estimate_state(bool is_at_rest = false);
  [[nodiscard]] Next look_when_at_rest();
  void answer_budget();
  [[nodiscard]] StateScale::Sizes sizes(std::uint64_t estimate = 0) const;
  [[nodiscard]] Result<void> check_limits();
  void drop_state();
  // program_snapshots.cpp
  [[nodiscard]] std::shared_ptr<live::EngineSnapshot> take_snapshot(std::uint64_t claimed_bytes);
  [[nodiscard]] std::shared_ptr<live::EngineSnapshot> take_checkpoint_snapshot();
  void read_state(const state::SavedStateWriter::Write& write, StateRead done, std::uint64_t page_bytes = 0);
  void finish_state_reads();
  /// Releases `claimed_bytes` when it is done.
  void weigh_state(const StateScale::Sizes& now, std::uint64_t claimed_bytes = 0);
  // program_stall.cpp
  [[nodiscard]] const live::InputWatch* leader_watch() const;
  [[nodiscard]] bool holds_clock() const;
  [[nodiscard]] bool is_current() const;
  void hold_clock_after_failover();
  // program_peers.cpp
  void observe_times(const data::Epoch& epoch);
  void count_requested(const std::vector<std::string_view>& elements) VARPULIS_REQUIRES(mutex_);
  void count_requested_marks(const data::Epoch& epoch);
  void omit_marks(live::IntakeStatistics& input) const;
  // program_tasks.cpp
  /// Returns `due`, or the time of the next check if that is earlier.
  [[nodiscard]] Next check_tasks(Next due);
  // program_backfill.cpp
  void cancel_backfill(std::string_view reason);
  /// True: it has taken the request.
  [[nodiscard]] bool reload_with_backfill(ReloadRequest& request);
  /// Before a step. Begins the reload when the last pass has ended.
  [[nodiscard]] bool is_held_for_backfill();
  /// After a step. Returns when to call it again.
  [[nodiscard]] Next advance_backfill();
  // program_changes.cpp
  void begin_reload(ReloadRequest request, std::optional<live::BackfilledState> backfilled);
  [[nodiscard]] Result<void> check_changeable();
  [[nodiscard]] Result<live::Instance::Transfer> claim_for_reload();
  [[nodiscard]] Result<void> prepare_reload(const ReloadRequest& request, const live::BackfilledState* backfilled);
  [[nodiscard]] bool finish_reload();
  void abandon_reload();
  void end_change(bool is_committed);
  [[nodiscard]] std::deque<Request> take_requests();
  void answer_unread();
  // program_move.cpp
  [[nodiscard]] Result<void> check_running() const;
  [[nodiscard]] Result<Next> step_as_standby();

  // program_requests.cpp
  [[nodiscard]] std::optional<Error> refusal() const VARPULIS_REQUIRES(mutex_);
  [[nodiscard]] bool is_step_brief() const;
  Next run_briefly() override;
  [[nodiscard]] std::uint64_t request_events() const;
  void give_results();

  Next run() override;
  void do_asked();
  [[nodiscard]] Next step_or_stop();
  [[nodiscard]] Result<Next> step();
  // program_end.cpp
  [[nodiscard]] bool must_answer() const;
  [[nodiscard]] Result<void> save_last();
  [[nodiscard]] std::optional<std::string> describe_pending_alerts();

  /// `known`: the code and parameters of the cause, if the caller knows them.
  void stop(const Error& cause, Cause known = {});
  /// Stops it, and says so to Surroundings::stopped.
  void fail(const Error& error);
  void tell_start(const Result<void>& result);
  void use(std::shared_ptr<const plan::Plan> plan);
  /// `recent`, unless it is empty, replaces the text in results(), which the overview shows.
  void give(Results results, std::string recent = {});
  void tell(std::string_view text);
  /// Also writes to the log of the process.
  void warn(std::string_view text);
  void restart_epoch_limit();
  void note_time(std::int64_t elapsed, std::uint64_t positions);
  [[nodiscard]] Next throttle();

  const Identity who_;
  const Surroundings surroundings_;
  std::shared_ptr<const plan::Plan> plan_;
  ResultFeed results_;
  std::atomic<State> state_ = State::starting;
  std::atomic<bool> ends_soon_ = false;
  std::atomic<bool> awaits_lent_thread_ = false;
  std::atomic<bool> is_held_up_ = false;        // by a sink or a source
  std::atomic<bool> expects_requests_ = false;  // it has no source, or has received events by take()
  std::atomic<std::uint64_t> events_ = 0, outputs_ = 0, bad_records_ = 0;
  std::atomic<std::uint64_t> to_follow_ = 0, followed_ = 0;  // positions; the latter plus 1, and 0 until it has loaded

  // Of the thread that runs it.
  std::shared_ptr<letters::LetterJournal> dead_letters_;
  std::unique_ptr<live::CheckpointFolder> checkpoints_;
  std::unique_ptr<live::CheckpointStore> replicated_;  // over these; null: there is no replica
  std::unique_ptr<live::CheckpointStore> recorded_;    // over both; null: the recording is not saved
  live::Meter meter_;
  std::optional<AlertCollector> alerts_;  // none: they are not stored
  StreamSamples samples_;
  std::optional<live::KeySampler> key_sampler_;
  std::shared_ptr<journal::ProgramJournal> journal_;  // null: nothing is kept
  std::unique_ptr<Sink> sink_;
  std::unique_ptr<Saver> saver_;
  std::unique_ptr<StateSnapshots> snapshots_;
  std::list<PendingRead> state_reads_;
  std::optional<MemoryBudget::Account> account_;  // none: it has ended
  std::unique_ptr<live::Instance> instance_;      // null: likewise
  std::optional<live::CrashNote> crash_note_;
  std::optional<Reload> reload_;
  std::unique_ptr<Backfilling> backfilling_;
  std::shared_ptr<TaskGroup> tasks_ = surroundings_.tenure.tasks.group;
  std::vector<std::function<void()>> changes_;  // of when_changeable(), that wait
  engine::Statistics last_statistics_;          // before its state was dropped
  StateScale scale_{surroundings_.clock, surroundings_.memory.noticed_bytes(), surroundings_.memory.used()};
  std::uint64_t request_claim_ = 0;     // bytes
  std::uint64_t checkpoint_claim_ = 0;  // bytes, from may_save() until the writer takes over
  std::int64_t buffers_noted_at_ = 0;
  bool pauses_to_save_ = false;                   // the last checkpoint had no memory for a snapshot
  bool has_read_failed_ = false;                  // the next read_state() takes no snapshot
  bool is_weighed_ = false;                       // since the last estimate
  std::int64_t asks_to_save_at_ = INT64_MIN;      // not before
  bool is_resumed_ = false;
  bool is_moving_ = false;
  bool has_connectors_ = false;                                       // or models: its steps may wait for others
  std::vector<std::function<void(const Result<void>&)>> to_be_told_;  // when it has started
  Recovery recovered_;
  EpochLimit epoch_limit_;
  std::int64_t looked_at_ = 0;            // its state, by the clock
  std::int64_t worked_at_ = 0;            // when it last took something
  std::uint64_t brought_ = 0;             // events of connectors that `allow` has not heard of
  std::int64_t throttled_until_ = INT64_MIN;
  std::string told_throttle_;                    // why
  std::int64_t awaits_peers_until_ = INT64_MAX;  // only if it has peers
  std::uint64_t requested_marks_ = 0;            // among the request_events() of this step
  bool trusts_clocks_ = false;                   // of all its sources

  std::recursive_mutex
      after_end_;  // held by the thread that does what was asked once the program has ended; taken before mutex_
  mutable Mutex mutex_;
  std::deque<Request> requests_ VARPULIS_GUARDED_BY(mutex_);
  std::deque<std::function<void()>> asked_ VARPULIS_GUARDED_BY(mutex_);
  bool is_closing_ VARPULIS_GUARDED_BY(mutex_) = false;  // the saver has it
  bool has_ended_ VARPULIS_GUARDED_BY(mutex_) = false;   // no thread has it any more
  std::optional<Error> failure_ VARPULIS_GUARDED_BY(mutex_);
  Cause stop_cause_ VARPULIS_GUARDED_BY(mutex_);
  Cause degradation_ VARPULIS_GUARDED_BY(mutex_);
  bool is_replaced_ VARPULIS_GUARDED_BY(mutex_) = false;  // the intake, at the moment
  std::vector<std::string> undelivered_ VARPULIS_GUARDED_BY(mutex_);
  // The API input without peer marks.
  std::uint64_t requested_events_ VARPULIS_GUARDED_BY(mutex_) = 0;
  std::int64_t requested_at_ VARPULIS_GUARDED_BY(mutex_) = 0;
};

}  // namespace varpulis::hosting
