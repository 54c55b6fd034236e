#pragma once
// A program that was deployed, between two epochs: what it takes in, what it hands out, what it keeps for a restart.
#include <functional>
#include <future>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/clock.h"
#include "codec/reader.h"
#include "engine/engine.h"
#include "engine/epoch_size.h"
#include "live/checkpoints.h"
#include "live/handover.h"
#include "live/idle_clock.h"
#include "live/outlets.h"

namespace varpulis::live {

class EngineSnapshot;
class PendingCheckpoint;

/// What a deployment needs of the world. All of it outlives the deployment; null where there is no use for it.
struct Surroundings {
  Clock* clock = nullptr;                  // needed for live and paced input, and for checkpoints
  Outlets* outlets = nullptr;              // null: nothing is left to do behind the engines' own sinks
  CheckpointStore* checkpoints = nullptr;  // of a deployment with one engine
};

/// One or several engines that get the same events from one decoding. Its owner drives it step by step, on one thread.
class Deployment {
 public:
  using Engines = std::vector<std::unique_ptr<engine::Engine>>;
  /// Calls work(0) to work(count - 1), on whatever threads and in any order, and returns when all are done.
  using Executor = std::function<void(std::size_t count, const std::function<void(std::size_t)>& work)>;

  /// Does work that waits for the disk, while the caller goes on. When that is done it has step() called: wakes_at() does not cover it.
  using Writer = std::function<std::future<Result<void>>(std::function<Result<void>()> work)>;

  struct Options {
    engine::EpochSize epoch_size = engine::EpochSize::for_streams(1);
    bool answers_at_once = false;    // outputs leave after each epoch
    bool is_paced = false;           // each event when its time has come, counted from the first one's
    bool is_live = false;            // while the input pauses, timers and deadlines that wait follow the clock
    bool reads_everything = false;   // also fields that no engine reads: an observer shows the events
    /// Asked before each read, with the plan of the first engine. True suspends the projection of nested members.
    std::function<bool(const plan::Plan& plan)> needs_whole_objects = nullptr;
    std::int64_t checkpoint_interval = 60 * ns_per_s;
    bool saves_aside = false;        // a copy of the process writes checkpoints while this one goes on; for an engine without threads
    Writer writer = nullptr;         // likewise, on another thread, with the state as it is now
    /// With it, `writer` also serializes the state. A null result leaves that to the driver's thread.
    std::function<std::shared_ptr<EngineSnapshot>()> take_snapshot = nullptr;
    bool has_replica = false;  // which may lack the checkpoint that resume() finds
    std::function<void(const data::Epoch& epoch)> before_epoch = nullptr;  // sees each epoch before it is fed
    std::function<void(std::int64_t ns)> after_checkpoint = nullptr;       // how long it took
    std::function<bool()> may_save = nullptr;  // asked when a checkpoint is due; false: there is no room for it now, and it is put off
    Executor executor = nullptr;     // of several engines; null: one after the other
    std::function<void(data::Epoch& epoch)> filter = nullptr;  // may remove rows before an epoch is fed
    std::function<std::uint64_t()> journaled_bytes = nullptr;  // a running total of the input
    /// As Intake::holds_unjournaled_events() and Intake::release_held().
    std::function<bool()> holds_events = nullptr;
    std::function<Result<void>(data::EpochBuilder& builder, std::size_t positions_max)> release_held = nullptr;
    std::function<void(std::string_view text)> warn = nullptr;  // when `saves_aside` falls back to a pause
  };

  Deployment(Engines engines, const Surroundings& surroundings, Options options);
  Deployment(std::unique_ptr<engine::Engine> engine, const Surroundings& surroundings, Options options);
  ~Deployment();  // after the checkpoint that is being written
  Deployment(const Deployment&) = delete;
  Deployment& operator=(const Deployment&) = delete;

  /// What became of the newest checkpoint.
  struct Resumed {
    std::vector<std::string> damaged;  // checkpoints that were passed over
    std::uint64_t after = 0;           // events, of all runs before, in the checkpoint
    codec::Resumption inputs;
    std::vector<plan::StreamChange> changes;  // what becomes of the streams in this version of the program
  };
  /// Before the first step, until it is true: goes on from the newest checkpoint, if there is one. False: a live input pauses before it is clear
  /// where that is.
  [[nodiscard]] Result<bool> resume(codec::EventReader& reader);
  [[nodiscard]] const Resumed& resumed() const { return resumed_; }

  enum class Step : std::uint8_t {
    went_on,
    held_up,  // nothing was taken, since a sink has no room: see wakes_at()
    input_ended,
    unread,   // the outputs are closed
    stopped,  // while it waited for the time of an event
  };
  /// Takes events as far as they are there, feeds them, hands out what came of them, and saves a checkpoint if one is due. After an error
  /// what was read before it has been fed, and there is no further step.
  [[nodiscard]] Result<Step> step(codec::EventReader& reader);
  /// When the next step has something to do although nothing comes, as Clock::now(); none: never.
  [[nodiscard]] std::optional<std::int64_t> wakes_at() const;
  /// After Step::held_up, for drivers that have nothing else to do: waits until wakes_at(), but some hundredths of a second at most.
  void wait_for_room();
  /// Saves a checkpoint now, and waits until it is there. False: not yet, for the outlets are not secure; nothing was saved.
  [[nodiscard]] Result<bool> save(codec::EventReader& reader);
  /// Before save(): the state has got events in another way, so the places of the last checkpoint no longer apply.
  void note_input_moved() { has_begun_ = true; }
  /// A checkpoint is due with the next step.
  void save_soon() { next_checkpoint_ = surroundings_.clock->now(); }
  /// The position of the newest checkpoint.
  [[nodiscard]] std::uint64_t saved_at() const { return saved_at_; }
  /// Whether a step until then, as Clock::now(), may wait for the disk because of a checkpoint.
  [[nodiscard]] bool may_save_until(std::int64_t moment, const codec::EventReader& reader) const {
    return keeps_state() && (saving_ || moment >= next_checkpoint_ || reader.needs_checkpoint());
  }
  /// No epoch has more positions, whatever Options::epoch_size says.
  void set_positions_max(std::size_t positions) { positions_max_ = positions; }
  /// After the last step. `ends_input`: nothing will ever follow, so what is open is closed; else it stays open in the checkpoint.
  [[nodiscard]] Result<void> end(const codec::EventReader& reader, bool ends_input);
  /// Saves the last checkpoint, once its owner has written all that is to be out before it. False as for Outlets::secure(): nothing is saved.
  /// `keeps_places`: an earlier run may have written more than this one has made again.
  [[nodiscard]] Result<bool> close(bool keeps_places = false);

  /// Before anything is written a checkpoint says where outputs end, so that what a killed run wrote can be taken back.
  /// step() sees to it; so does a driver that copies the newest checkpoint.
  [[nodiscard]] Result<void> begin_outputs(codec::EventReader& reader);

  // deployment_move.cpp
  /// In place of step(): feeds an epoch that ends at `position` at the latest. False: the reader has nothing.
  [[nodiscard]] Result<bool> follow(codec::EventReader& reader, std::uint64_t position);
  /// Between two steps.
  [[nodiscard]] Result<Handover> hand_over(const codec::EventReader& reader);
  /// With outlets that were just opened. The reader is the caller's business.
  [[nodiscard]] Result<void> take_over(const Handover& handover);

  /// Since when, by the clock, the newest checkpoint has lacked something; none: it has all.
  [[nodiscard]] std::optional<std::int64_t> unsaved_since() const { return unsaved_since_; }
  /// Whether the input has ended, and what was open is closed.
  [[nodiscard]] bool is_finished() const { return is_finished_; }
  /// Whether there are checkpoints.
  [[nodiscard]] bool keeps_state() const { return surroundings_.checkpoints != nullptr; }

  /// Waits for what threads have not handed out yet.
  void drain();

  /// For drivers that have events and no reader: they write them into the builder and feed them.
  [[nodiscard]] data::EpochBuilder& builder() { return *builder_; }
  void feed();
  void finish();
  /// Goes on from what engine().save() gave.
  [[nodiscard]] Result<void> load(std::string_view snapshot);

  /// Between two steps another version of the program takes its place, with all of the state that still has a meaning. On error nothing has changed.
  [[nodiscard]] Result<std::vector<plan::StreamChange>> reload(std::shared_ptr<const plan::Plan> plan, std::size_t which = 0);
  /// Between two steps another engine may take the place of one: the same program after a restart, or a changed one. It was given the state, so that
  /// positions go on.
  void replace(std::unique_ptr<engine::Engine> engine, std::size_t which = 0);

  /// The same for a new engine, which loads the state once the old one has freed its memory. On error there is no state.
  [[nodiscard]] Result<std::vector<plan::StreamChange>> replace_from(const Checkpoint& saved,
                                                                     std::unique_ptr<engine::Engine> engine);

  /// Between two steps: the state becomes that of the snapshot, which another program may have saved, and events go on from where the input is. `engine`
  /// is new. On error nothing has changed.
  [[nodiscard]] Result<void> restore(std::unique_ptr<engine::Engine> engine, std::string_view snapshot);

  [[nodiscard]] engine::Engine& engine(std::size_t which = 0) { return *engines_[which]; }
  [[nodiscard]] const engine::Engine& engine(std::size_t which = 0) const { return *engines_[which]; }
  /// Events that were fed here; those before a checkpoint do not count.
  [[nodiscard]] std::uint64_t events() const { return events_; }
  /// The types of all events that were read here.
  [[nodiscard]] std::vector<std::string> types_occurred() const;

 private:
  void make_builder();
  void update_nested_projection();
  void go_on_from(std::uint64_t next_position, EventTime clock);
  template <typename Work>
  void for_each_engine(const Work& work);
  [[nodiscard]] std::uint64_t given_out() const;
  void feed(data::Epoch& epoch);
  void forget_epoch();
  [[nodiscard]] Result<void> tick_if_due(codec::EventReader& reader);
  /// The engine clock at which the next tick is needed; none: nothing waits for time.
  [[nodiscard]] std::optional<EventTime> next_tick() const;
  /// When the rows of a table file enter if no event has arrived. None: no stream reads one.
  [[nodiscard]] std::optional<std::int64_t> first_tick_at() const;
  [[nodiscard]] bool wait_for(const data::Epoch& epoch);
  [[nodiscard]] std::vector<codec::InputPlace> taken_places(const codec::EventReader& reader) const;
  [[nodiscard]] Result<void> load_found();
  [[nodiscard]] Result<void> resume_outputs(const codec::EventReader& reader);
  [[nodiscard]] Result<Step> hand_out(codec::EventReader& reader, bool at_once);
  // deployment_checkpoints.cpp
  [[nodiscard]] bool has_changed();
  [[nodiscard]] Result<bool> save_if_due(codec::EventReader& reader);
  /// Of all that was fed, whose outputs are secured. `waits`: until it is there.
  [[nodiscard]] Result<void> write_checkpoint(codec::EventReader& reader, bool waits);
  [[nodiscard]] std::uint64_t journaled_bytes() const {
    return options_.journaled_bytes ? options_.journaled_bytes() : 0;
  }
  /// Makes the next two checkpoints full, a fallback and a base, because the existing ones are no usable fallback.
  void renew_fallback() { full_checkpoints_due_ = saving_ ? 3 : 2; }
  /// As in CheckpointStore::stage().
  [[nodiscard]] std::uint64_t backlog_bytes(const codec::EventReader& reader) const;
  [[nodiscard]] Result<void> stage(Checkpoint& checkpoint, std::uint64_t backlog);
  /// What a checkpoint has.
  struct Saved {
    std::uint64_t position = 0;
    std::int64_t begun = 0;  // by the clock
    std::vector<codec::InputPlace> inputs;
    std::vector<OutputPlace> outputs = {};
    std::uint64_t journaled_bytes = 0;
  };
  /// What became of `saving_`.
  [[nodiscard]] Result<void> take_saved(codec::EventReader& reader, const Result<void>& result);
  /// A checkpoint counts.
  [[nodiscard]] Result<void> note_saved(codec::EventReader& reader, const Saved& saved);
  [[nodiscard]] Result<void> add_outputs(Checkpoint& checkpoint, bool with_places);

  Engines engines_;
  Surroundings surroundings_;
  Options options_;
  data::Projection projection_;  // what all engines read together
  bool has_member_paths_ = false;  // in the projection of the engines
  bool reads_whole_objects_ = false;
  std::unique_ptr<data::EpochBuilder> builder_;
  data::Epoch epoch_;  // the last one
  std::vector<std::string> types_before_;  // that occurred before the builder was made
  std::uint64_t events_ = 0;
  std::size_t positions_max_ = SIZE_MAX;

  std::optional<EventTime> first_time_;  // of paced input
  std::int64_t start_ = 0;               // when that event came, by the clock
  IdleClock idle_clock_;
  std::int64_t started_at_ = 0;
  mutable std::uint64_t woken_after_ = UINT64_MAX;  // the position up to which this holds:
  mutable std::optional<EventTime> wakes_at_;       // see next_tick()

  Resumed resumed_;
  std::optional<Checkpoint> found_;      // the newest one, without the state, which is loaded
  std::vector<codec::InputPlace> begin_;  // where this run begins
  bool outputs_can_go_back_ = false;
  bool has_begun_ = false;               // something was fed that the checkpoint had not seen
  bool is_open_ = false;                 // the newest checkpoint says where outputs ended, and that there may be more behind it
  std::int64_t next_checkpoint_ = 0;
  std::uint64_t saved_at_ = 0;           // position
  std::optional<std::int64_t> unsaved_since_;
  std::vector<codec::InputPlace> saved_inputs_;  // in the newest checkpoint
  bool is_newest_full_ = true;
  int full_checkpoints_due_ = 0;
  std::uint64_t journaled_at_full_ = 0;  // journaled_bytes() at the newest full checkpoint
  std::unique_ptr<PendingCheckpoint> saving_;
  Saved being_saved_;
  bool has_lost_snapshot_ = false;  // the next checkpoint is serialized in this process
  bool is_found_newest_ = false;    // `found_` is the newest checkpoint, and has the engine's state
  std::string
      saved_unsent_;  // fingerprint of the outputs in the newest checkpoint that had not arrived; empty: all had
  bool is_finished_ = false;
  std::uint64_t not_fed_ = 0;            // events that were read, and whose time had not come when the program was stopped
  std::optional<Checkpoint> last_;       // to be saved by close()
};

}  // namespace varpulis::live
