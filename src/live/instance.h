#pragma once
// The one life of a program: it opens its connectors, goes on from what was kept, takes steps, is changed, and ends.
// `run`, `simulate`, `replay`, the server, scenarios and embedding programs only drive it.
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/diagnostic.h"
#include "codec/dead_letter.h"
#include "codec/forwarding_reader.h"
#include "live/alert_gate.h"
#include "live/answer_journal.h"
#include "live/column_sample.h"
#include "live/deployment.h"
#include "live/intake.h"
#include "live/late_events.h"
#include "live/sink_ports.h"
#include "live/source_quality.h"
#include "runtime/backfilled_state.h"

namespace varpulis::live {

class SourceMonitor;

/// How one version of a program is split into tasks; as in engine::EngineOptions.
struct Partitions {
  std::uint32_t count = 1;
  std::shared_ptr<engine::TaskLinker> linker = nullptr;
};

/// The result of a SourceBackfill.
struct BackfilledState {
  runtime::BackfilledStreams engine;
  SourceOffsets offsets;  // up to which it has read
};

/// Used by one thread at a time. It never waits for a sink, but in deliver().
class Instance {
 public:
  using Changes = std::vector<plan::StreamChange>;

  /// What the driver hands in. All of it outlives the instance; null where there is no use for it.
  struct Surroundings {
    engine::OutputSink& results;                // sees all that leaves the engine, rows for sinks too
    const catalog::Catalog* catalog = nullptr;  // needed for connectors
    Clock* clock = nullptr;                     // needed for connectors, checkpoints, and live or paced input
    Outlets* console = nullptr;                 // where the driver writes `results`: only passed on and secured
    CheckpointStore* checkpoints = nullptr;
    journal::ProgramJournal* journal = nullptr;
    codec::DeadLetters* dead_letters = nullptr;
    std::string identity = {};     // identity.h; empty: nothing is kept
    std::uint64_t generation = 0;  // as in catalog::SinkHost
    catalog::PermissionsPtr permissions = nullptr;
    std::function<void(Severity, std::string_view)> tell = nullptr;  // a sentence for the operator
    std::function<void(std::string_view)> show = nullptr;            // what sinks of type `console` write
    RouteConnector* routes = nullptr;                                // required if the plan has routes
    std::function<bool()> is_current = nullptr;                      // as for RouteConnector::open_sink()
    Outlets* alerts = nullptr;                                       // the alert store; it has no places
  };

  struct Options {
    engine::EngineOptions engine = {};
    Deployment::Options steps = {};
    /// The events are those of the connectors of `.from`, read like this; journal, host, bad records and the program's
    /// declarations are filled in here. None: they are those of `reader`.
    std::optional<Intake::Options> intake = {};
    std::unique_ptr<codec::EventReader> reader = nullptr;  // null: the driver feeds deployment() itself
    bool opens_sinks = false;
    /// The program runs elsewhere: this one opens no connector and gives out nothing until take_over(). Needs a journal.
    bool is_standby = false;
    /// What sinks get in place of rows [begin, begin + count); null: these.
    std::function<data::Rows(const data::Rows& rows, std::size_t begin, std::size_t count)> rows_for_sinks = nullptr;
    /// While it says so, epochs begin although a sink has no room; their rows are held for the next checkpoint.
    std::function<bool()> must_go_on = nullptr;
    std::shared_ptr<Backfill> backfill = nullptr;              // null: only what the state has recorded of one
    std::optional<Partitions> partitions = {};                 // overrides those of `engine`
    std::shared_ptr<const AlertGate> alert_gate = nullptr;     // null: alerts are not stored
    std::function<std::size_t()> sink_buffer_bytes = nullptr;  // as catalog::SinkHost::buffer_bytes_max

    /// The input is the rest of the journal, and no time passes. No sink holds it up: the version that follows may be the
    /// one that mends its address, and sees to the rows in the checkpoint.
    void only_journal() {
      intake->is_replay = true;
      must_go_on = [] { return true; };
    }
  };

  /// Errors: a connector cannot be opened. Sources start with the first step behind the journal.
  [[nodiscard]] static Result<std::unique_ptr<Instance>> open(std::shared_ptr<const plan::Plan> plan,
                                                              Surroundings surroundings, Options options);
  /// Without another checkpoint: as if the process had been killed.
  ~Instance();
  Instance(const Instance&) = delete;
  Instance& operator=(const Instance&) = delete;

  /// As in Deployment, with the instance's own input.
  [[nodiscard]] Result<bool> resume() { return deployment_->resume(input_); }
  [[nodiscard]] Result<Deployment::Step> step() { return deployment_->step(input_); }
  /// Hands on what is held back, without taking anything.
  [[nodiscard]] Result<void> pass_on();
  /// Whether a sink has no room, so that step() takes nothing.
  [[nodiscard]] bool is_held_up() const;
  /// When pass_on() has something to do again, as Clock::now(); none: never.
  [[nodiscard]] std::optional<std::int64_t> looks_at() const;
  /// Saves a checkpoint, with the rows that sinks still lack. Errors: it is not there; see check().
  [[nodiscard]] Result<void> save();

  // instance_changes.cpp: between two steps, once resume() is true.
  /// What the journal has belongs to the version that took it: its rows may have left, and another version would give others
  /// under the same ids. So a change waits while that is taken up. Gives when to ask again; none: it need not wait, or the
  /// program has not got on for so long that only a change can help it. Also before resume() is true.
  [[nodiscard]] std::optional<std::int64_t> change_waits_until();
  /// How another version gets the state.
  enum class Transfer : std::uint8_t {
    beside,    // prepare() loads a copy
    in_place,  // commit() frees the state, and loads the checkpoint; if that fails, so does check()
  };
  /// A reload is a transaction. This opens all that the other version needs, gives it the state, and saves a checkpoint;
  /// then the driver stores the version, and calls commit() or roll_back() before anything else. On error this version
  /// goes on, unless check() fails. `partitions` rescales the state. `backfilled` has reached the present offsets, and needs
  /// Transfer::beside.
  [[nodiscard]] Result<void> prepare(std::shared_ptr<const plan::Plan> plan, std::optional<Partitions> partitions = {},
                                     Transfer transfer = Transfer::beside, const BackfilledState* backfilled = nullptr);
  /// The other version runs, and check() says whether it can go on.
  [[nodiscard]] Changes commit();
  void roll_back();
  /// All of it at once, for drivers that may wait for `keep`, which stores the version.
  [[nodiscard]] Result<Changes> reload(std::shared_ptr<const plan::Plan> plan,
                                       const std::function<Result<void>()>& keep = nullptr);
  /// Whether that version has another intake(). Then this one must get no requests from prepare() on.
  [[nodiscard]] bool changes_sources(const plan::Plan& plan) const;
  /// The state becomes that of a snapshot of an engine; events go on from where the input is. Errors as of prepare().
  [[nodiscard]] Result<void> restore(std::string_view snapshot);
  /// Why a change or a checkpoint has left it unable to go on.
  [[nodiscard]] Result<void> check() const;

  // instance_move.cpp: likewise.
  /// For a standby, in place of step(): takes an epoch from the journal. True: it has come to that position of the engine,
  /// up to which the journal has all events and answers.
  [[nodiscard]] Result<bool> follow(std::uint64_t position);
  /// Closes sources and sinks, and becomes a standby itself; the journal has all that came, and gets nothing more. It
  /// waits `patience` ns for rows on their way. On error it goes on, unless check() fails.
  [[nodiscard]] Result<Handover> hand_over(std::int64_t patience);
  /// A standby at that position goes on as the program. On error it cannot, and a new start recovers.
  [[nodiscard]] Result<void> take_over(const Handover& handover);
  [[nodiscard]] bool is_standby() const { return options_.is_standby; }

  // instance_end.cpp: after Deployment::end(), or after an error.
  /// Behind the end of the input it waits for all rows, as long as the clock lets it. Otherwise it waits while rows
  /// arrive; `is_hurried`: for no sink that fails, and for the others only some seconds.
  [[nodiscard]] Result<void> deliver(bool is_hurried);
  struct Closed {
    bool is_saved = true;           // false: the console is closed, so the next run has to give out the same again
    std::vector<std::string> kept;  // for which sinks of `.to` the checkpoint has rows, a sentence each
    std::vector<std::string> kept_alerts;
  };
  /// Saves the last checkpoint if `saves`. Errors: also that rows are lost, because no state is kept.
  [[nodiscard]] Result<Closed> close(bool saves);
  /// Deployment::end() with all left open, deliver() and close().
  [[nodiscard]] Result<Closed> stop();
  /// After a failure: closes the sources, so that their other sides do not send into the void. Rows still go to sinks.
  void close_input();
  /// Then frees the state, which checkpoints and journal still have.
  void drop_state() { deployment_.reset(); }

  [[nodiscard]] const std::shared_ptr<const plan::Plan>& plan() const { return plan_; }
  [[nodiscard]] bool has_state() const { return deployment_.has_value(); }
  [[nodiscard]] Deployment& deployment() { return *deployment_; }
  [[nodiscard]] const Deployment& deployment() const { return *deployment_; }
  [[nodiscard]] engine::Engine& engine() { return deployment_->engine(); }
  /// Stays the same object when the sources change.
  [[nodiscard]] codec::EventReader& input() { return input_; }
  /// Null: the events are not those of connectors, or the input is closed.
  [[nodiscard]] Intake* intake() { return intake_.get(); }
  [[nodiscard]] Backfill& backfill() const { return *options_.backfill; }
  [[nodiscard]] const Taking& taking() const { return taking_; }
  [[nodiscard]] std::vector<SinkStatistics> sink_statistics();
  /// Of the sources that have delivered events.
  [[nodiscard]] std::vector<SourceQuality> source_quality() const;
  [[nodiscard]] std::vector<ColumnSample> column_samples() const;
  /// What has not reached sinks, a line each.
  [[nodiscard]] std::vector<std::string> losses() const;
  /// What could not be read, or was refused, so far is in the file of dead letters.
  void write_dead_letters(bool to_disk = false);

 private:
  class Exit;
  /// What prepare() has opened.
  struct Successor {
    std::shared_ptr<const plan::Plan> plan;
    std::optional<Partitions> partitions;
    std::unique_ptr<Intake> intake;  // null: the same one goes on
    std::optional<SinkPorts> ports;
    std::unique_ptr<engine::Engine> engine;
    Changes changes;
    std::optional<Checkpoint> state = {};  // that `engine` has yet to load
    std::optional<SourceOffsets> backfilled_offsets = {};
  };

  Instance(std::shared_ptr<const plan::Plan> plan, Surroundings surroundings, Options options);
  [[nodiscard]] Result<std::unique_ptr<Intake>> open_intake(const std::shared_ptr<const plan::Plan>& plan);
  [[nodiscard]] Result<std::optional<SinkPorts>> open_ports(const plan::Plan& plan);
  [[nodiscard]] std::unique_ptr<engine::Engine> make_engine(std::shared_ptr<const plan::Plan> plan,
                                                            bool owns_saved_state,
                                                            const std::optional<Partitions>& partitions);
  [[nodiscard]] Result<Changes> copy_state(Successor& next, const BackfilledState* backfilled);
  [[nodiscard]] Result<Checkpoint> save_for_successor();
  [[nodiscard]] Result<void> start_sources(Successor& next);
  [[nodiscard]] Result<void> renew_intake(const std::vector<codec::InputPlace>& places);
  void tell(std::string_view text, Severity severity = Severity::note) const;
  void tell_news();
  void tell_late_events();
  void start_monitor();
  [[nodiscard]] bool is_monitoring() const { return monitor_ && intake_ && has_state() && !is_standby(); }
  void update_monitor(bool is_final);

  std::shared_ptr<const plan::Plan> plan_;
  const Surroundings surroundings_;
  Options options_;

  // Each part stands before those that use it.
  Taking taking_;
  LateEvents late_events_;
  std::int64_t late_renewed_at_ = 0;        // by the clock
  std::unique_ptr<SourceMonitor> monitor_;  // null: the input is not live
  std::optional<AnswerJournal> answers_;
  std::optional<Receipts> receipts_;
  std::unique_ptr<Intake> intake_;
  codec::ForwardingReader input_;
  std::optional<SinkPorts> ports_;
  std::unique_ptr<Exit> exit_;
  std::optional<Deployment> deployment_;
  std::optional<Successor> successor_;
  std::optional<std::pair<std::uint64_t, std::int64_t>> taken_up_;  // a position, and since when a change has seen it
  std::uint64_t followed_to_ = 0;                                   // the last position that follow() was given
  bool has_handed_over_ = false;
  std::optional<Error> failure_;
};

}  // namespace varpulis::live
