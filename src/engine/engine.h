#pragma once
// The façade: a compiled plan, fed epoch by epoch, hands what leaves it to an OutputSink in order-key order.
#include <algorithm>
#include <functional>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "catalog/alert.h"
#include "catalog/effects.h"
#include "catalog/pattern_observer.h"
#include "data/epoch_builder.h"
#include "forecast/calibration.h"
#include "plan/plan.h"
#include "plan/state_parts.h"
#include "runtime/stage_observer.h"

namespace varpulis::engine {

class TaskLinker;

/// How far everything has been handed out.
struct HandedOut {
  std::uint64_t outputs = 0;   // events given to OutputSink::output() since the very start, those before a load() included
  std::uint64_t position = 0;  // what events before it set off is all out
};

/// Takes what leaves the engine. All calls of one epoch come in order-key order, on the feeding thread.
class OutputSink {
 public:
  virtual ~OutputSink() = default;
  /// Output events rows[begin, begin + count), of type rows.type.
  virtual void output(const data::Rows& rows, std::size_t begin, std::size_t count) = 0;
  /// A line of `.print`, complete but for its end-of-line.
  virtual void print(std::string_view line) = 0;
  virtual void log(catalog::LogLevel level, std::string_view stream, std::string_view line) = 0;
  virtual void alert(std::string_view stream, std::string_view message, std::string_view webhook) = 0;
  /// Before each alert: the row that it is about, and its severity.
  virtual void alert_origin(const catalog::AlertOrigin& /*origin*/) {}
  /// Before each output() and write(): the stream that the rows leave. Empty for the outputs of several streams at once, none of which
  /// alerts or writes. Only the engine's own sink receives it; wrappers do not forward it.
  virtual void rows_origin(std::string_view /*stream*/) {}
  /// Something the author should know, once per stream and topic.
  virtual void warning(std::string_view stream, std::string_view message) = 0;
  /// Rows for the sink of `.to(connector, ...)`: plan::Plan::sinks[sink].
  virtual void write(std::size_t sink, const data::Rows& rows, std::size_t begin, std::size_t count) = 0;
  /// A match, before anything that stems from it; of programs compiled with CompileOptions::records_matches.
  virtual void match(const catalog::MatchRecord& /*record*/) {}
  /// The end of an epoch, whether it gave anything or not, of finish() and of load().
  virtual void end_epoch(const HandedOut& /*so_far*/) {}
};

struct EngineOptions {
  std::uint64_t seed = 0;                   // of uuid() and random()
  catalog::FunctionLimits function_limits;  // --fuel
  std::uint64_t matches_max = 10'000;       // --matches-max: results of one completed match of a pattern
  std::uint64_t state_max = UINT64_MAX;     // --state-max: bytes, about, that unfinished matches of one pattern may need
  std::uint64_t memory_budget =
      1'000'000'000;  // bytes, about, that joins, `.distinct` and `.throttle` share before they evict
  std::int64_t idle_timeout = 30'000'000'000;  // ns of the engine clock after which an input that is silent lets time pass
  std::int64_t max_delay = 0;                  // ns for which the input may hold events back before idle time counts
  std::size_t workers = 1;                  // threads at most for streams outside contexts; results never depend on it
  std::size_t cores = 0;                    // above 0: `.concurrent` asks for threads itself, up to so many; else it only sets limits
  bool use_contexts = false;                // each `.context` that has streams gets a thread; results never depend on it
  bool step_everything = false;             // run every stream one event and deadline at a time: slow, the same results
  runtime::StageObserver* stage_observer = nullptr;      // outlives the engine; null: no observer
  catalog::PatternObserver* pattern_observer = nullptr;  // of patterns; likewise
  /// load() refuses a state that has none of the streams, as that of another program. True: the driver knows better.
  bool owns_saved_state = false;
  catalog::AnswerLog* answers = nullptr;  // outlives the engine; null: those of lookups and models are not kept
  catalog::LateObserver* late_observer = nullptr;  // outlives the engine; null: late rows are only counted
  std::uint32_t partitions = 1;                    // above 1: keyed streams run in that many tasks
  TaskLinker* task_linker = nullptr;               // outlives the engine; null: tasks run on the feeding thread
};

/// One operator of a stream: rows since the start, and what it keeps now.
struct OperatorStatistics {
  std::string text;                         // with its arguments: `where(value > 90)`
  std::uint64_t rows_in = 0, rows_out = 0;
  catalog::StateUsage state;
};

/// Counters of one stream since the start (restored by load()), and what it keeps now.
struct StreamStatistics {
  std::string name;
  std::uint64_t rows_in = 0, rows_out = 0, outputs = 0;
  std::vector<std::uint64_t> counters;      // by catalog::Counter
  std::vector<std::pair<std::string, std::uint64_t>> named;  // of `.tap(counter: ...)`, by name
  std::vector<OperatorStatistics> operators;
  catalog::StateUsage state;                // of all operators; keys: of the one that has most
  std::optional<EventTime> time;            // how far its time has come, under `.watermark` its watermark; none: nothing in it needs time
  std::string held_back_by;                 // the name, of several that it reads under `.watermark`, or the stream before it that holds rows,
                                            // because of which its time is not further
  std::optional<forecast::Calibration> forecasts;  // what they were worth; none: it makes none
  /// The largest sample of `state.bytes` since the engine was created or reloaded.
  std::uint64_t peak_state_bytes = 0;

  /// A worker of an earlier release reports no peak.
  [[nodiscard]] std::uint64_t peak_bytes() const { return std::max(peak_state_bytes, state.bytes); }
};

/// The load of one task of a partitioned program, since the engine was created.
struct TaskStatistics {
  std::uint64_t events = 0, state_bytes = 0;
  std::vector<std::pair<std::string, std::uint64_t>> top_keys;  // estimated event counts, the highest first
};

struct Statistics {
  std::uint64_t events = 0;   // accepted
  std::uint64_t outputs = 0;
  std::vector<StreamStatistics> streams;  // in declaration order
  std::vector<TaskStatistics> tasks = {};  // empty: not partitioned
};

/// One running program, fed by one thread, which also gets its outputs.
class Engine {
 public:
  /// `sink` outlives the engine.
  Engine(std::shared_ptr<const plan::Plan> plan, const EngineOptions& options, OutputSink& sink);
  ~Engine();

  /// What decoders have to materialise for this program.
  [[nodiscard]] const data::Projection& projection() const;
  [[nodiscard]] const plan::Plan& plan() const;
  /// In ns: the program's own setting, or else that of the options.
  [[nodiscard]] std::int64_t idle_timeout() const;
  /// Runs one epoch through all streams. Epochs must follow each other: first_position is the number of events fed so far.
  /// With several threads its outputs may come during a later call; drain() waits for them.
  void feed(const data::Epoch& epoch);
  /// From the next epoch on, in place of EngineOptions::stage_observer. Of an engine with one thread.
  void observe_stages(runtime::StageObserver* observer);
  /// Waits until everything that was fed has come out. Needed with several threads only; save(), statistics() and finish() imply it.
  void drain() const;
  /// What threads could not have, such as cores that this machine lacks.
  [[nodiscard]] std::span<const std::string> notes() const;
  /// That run streams: one for each context that has some, and as many others as there is work for, up to EngineOptions::workers.
  [[nodiscard]] std::size_t threads() const;
  /// End of input. Nothing may be fed afterwards.
  void finish();
  /// Fails once a partitioned program has lost a task in feed(), finish() or save(). That call had no outputs or saved an
  /// incomplete state, and the engine processes nothing further.
  [[nodiscard]] Result<void> check() const;

  [[nodiscard]] Statistics statistics() const;
  /// Rows and lines that left it so far: outputs, writes to sinks, printed lines, log lines, alerts, warnings.
  [[nodiscard]] std::uint64_t given_out() const;
  /// Events fed so far, without ticks of the clock.
  [[nodiscard]] std::uint64_t events() const;
  /// The engine clock at which, if no other event comes, something may happen: a deadline falls due, a timer ticks, a watermark lets rows go. None: nothing
  /// ever will. Always later than clock(), perhaps too early, never too late. Until then a tick would do nothing but show in now() how the input happened to
  /// arrive. For a driver that has nothing to feed; to be asked again after each epoch. Waits as drain() does, and
  /// looks at each operator, not at each key.
  /// `silent_from` gives the engine clock before which the wall clock must not advance a stream, because its own types
  /// have not been silent for the idle timeout in real time. Ticks that would fire its deadlines wait until then.
  [[nodiscard]] std::optional<EventTime> wakes_at(
      const std::function<EventTime(const plan::Stage&)>& silent_from = nullptr) const;
  /// Positions fed so far, and the engine clock: where an EpochBuilder resumes after load().
  [[nodiscard]] std::uint64_t next_position() const;
  [[nodiscard]] EventTime clock() const;

  /// The whole state, between epochs: operators, counters, warnings already given, clock. `to` may hold more than that.
  void save(state::SavedStateWriter& to) const;
  /// The same alone.
  [[nodiscard]] std::string save() const;
  /// Goes on with what save() gave, of this program or another version of it, before anything was fed: tells what becomes of each stream. Reads what
  /// release 0.1 saved, too. On error the engine must not be used.
  [[nodiscard]] Result<std::vector<plan::StreamChange>> load(const state::SavedState& from);
  [[nodiscard]] Result<std::vector<plan::StreamChange>> load(std::string_view snapshot);
  /// From the next epoch on runs another version of the program, with all of the state that still has a meaning. projection() changes, and so do the sinks
  /// that OutputSink::write names. On error nothing has changed.
  [[nodiscard]] Result<std::vector<plan::StreamChange>> reload(std::shared_ptr<const plan::Plan> plan);
  /// Sets a mutable top-level variable between epochs (host interface). Unknown or immutable names are errors.
  [[nodiscard]] Result<void> set_variable(std::string_view name, data::Value value);
  [[nodiscard]] std::optional<data::Value> variable(std::string_view name) const;

 private:
  struct Implementation;
  std::unique_ptr<Implementation> implementation_;
};

}  // namespace varpulis::engine
