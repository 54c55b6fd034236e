#pragma once
// What goes into a worker and what comes out of it: values, which a connection can carry.
#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/result.h"
#include "codec/bad_record.h"
#include "engine/engine.h"
#include "hosting/cause.h"
#include "hosting/memory_pressure.h"
#include "journal/journal.h"
#include "letters/filter.h"
#include "live/column_sample.h"
#include "live/input_times.h"
#include "live/intake_statistics.h"
#include "live/key_sampler.h"
#include "live/meter.h"
#include "live/port.h"
#include "live/route_spec.h"
#include "live/source_quality.h"
#include "plan/plan.h"

namespace varpulis::hosting {

class Replica;

/// A version of a program that a worker is to run.
struct Assignment {
  std::string id, name;
  std::string owner;         // programs of one owner share their portion of the processor
  std::uint32_t number = 0;  // in the journal
  std::string source;
  std::shared_ptr<const plan::Plan> plan = nullptr;  // of `source`, if the caller has it; else the worker compiles it
  // In a cluster.
  std::string affinity = {};                   // as in tenancy::Placement, for its first start
  std::uint64_t generation = 0;                // likewise
  std::shared_ptr<Replica> replica = nullptr;  // null: its state is on this machine alone
  std::uint32_t former_number = 0;             // of the state that an import for a takeover replaces; 0: there is none
  // Of a partitioned pipeline.
  std::uint32_t partitions = 1;
  std::optional<std::uint32_t> task = {};  // none: the pipeline itself
  bool has_stateful_tasks = false;         // this and the next three: as in tenancy::Partitioning
  bool is_independent = false, is_hashed = false;
  std::uint32_t readers = 0;
  // Of a member of a group.
  std::vector<live::RouteSpec> routes = {};

  bool awaits_backfill = false;  // the sources stay closed until a client has sent the history
};

/// The id of a task of a partitioned pipeline. Also forms its name from the pipeline's name.
[[nodiscard]] inline std::string task_id(const std::string& pipeline, std::uint32_t index) {
  return pipeline + "#" + std::to_string(index);
}

/// What a program found when it was started.
struct Recovery {
  std::uint64_t saved_events = 0;         // that its checkpoint had seen
  std::uint64_t journalled_events = 0;    // that it took again behind the checkpoint
  std::vector<std::string> damaged = {};  // checkpoints that were passed over
};

/// How a program is, as its worker has last reported.
struct Status {
  enum class State : std::uint8_t { starting, running, stopped, paused };

  State state = State::starting;
  std::uint64_t run = 0;      // another number for each start
  Cause failure = {};         // why it has stopped
  Cause waits_for = {};       // in a cluster: why it is starting, or takes nothing, for longer than a moment
  bool is_taking_up = false;  // it still takes up what it had accepted before its start, and waits for no connector
  std::uint64_t events = 0, outputs = 0, bad_records = 0;
  std::shared_ptr<const std::vector<std::string>> streams = {};  // their names; never null
  Cause stall = {};        // why it is cut off from its input or journal and holds its timers; empty: it is not
  Cause degradation = {};  // why one of its tasks does not run on its assigned worker

  [[nodiscard]] bool is_active() const { return state == State::starting || state == State::running; }
  [[nodiscard]] const Cause& trouble() const { return failure.empty() ? waits_for : failure; }
  [[nodiscard]] const Cause& cause() const {
    return !trouble().empty() ? trouble() : stall.empty() ? degradation : stall;
  }
};

/// A program in the report of its worker.
struct Reported {
  std::string id;
  std::uint32_t number = 0;  // as in its Assignment
  Status status;
};

/// What came of events that a client handed over.
struct Taken {
  std::string results;  // `{"event_type", "timestamp", "data"}`, a line each
  std::uint64_t bad_records = 0;
  std::uint64_t repeated = 0;  // events that were known by their keys, and did not count again
  bool is_conflict = false;    // none counted, since a request with other events has had this key
};

/// The state of a program as bytes.
struct Snapshot {
  std::string bytes;
  std::uint64_t events = 0;  // that it has seen
};

/// A program as it was between two steps.
struct Numbers {
  engine::Statistics engine;
  codec::ReadCounts read;
  live::IntakeStatistics input;
  std::vector<live::SinkStatistics> sinks;
  live::Measured measured = {};
  /// Ns for which the newest checkpoint has lacked something; none: nothing is kept.
  std::optional<std::int64_t> checkpoint_age = {};
  double queue_pressure = 0;                    // how full the queue of events that clients hand over is, 0 to 1
  std::shared_ptr<const plan::Plan> plan = {};  // of the version that these numbers are of
  std::vector<live::SourceQuality> quality = {};
  std::optional<MemoryPressure> memory = {};      // none: it is not near a limit
  std::vector<live::KeySample> key_samples = {};  // of a task that reads its own partitions
  std::vector<Cause> key_conflicts = {};          // between those samples; only in the total of a pipeline
  std::vector<live::ColumnSample> columns = {};   // that SQL queries read
};

/// What an independent task reports to the time keeper of its pipeline.
struct TaskProgress {
  bool accepts_input = false;
  bool is_caught_up = false;  // this and the next: only if it reads its own partitions
  live::InputTimes times = {};

  static auto wire_members(auto& of) { return std::tie(of.accepts_input, of.is_caught_up, of.times); }
};

/// The last lines that a program has given out, the oldest first.
struct Recent {
  std::deque<std::string> results, alerts, notes;
};

/// The last rows that have left a stream, the oldest first: `{"event_type", "timestamp", "fields"}`.
struct Sample {
  std::deque<std::string> rows = {};
  std::uint64_t seen = 0;  // while the program looked on
};

struct CheckpointFile {
  std::string name;
  std::uint64_t bytes = 0;
  std::int64_t saved_at = 0;  // ns since 1970
};

/// Which dead letters are given away once more.
struct Replay {
  letters::Filter filter;
  bool all_to_input = false;  // refused rows go to the program as events, too
  std::string mended = {};    // a record in place of that of the first letter, which alone is given away; empty: none
};

/// What a worker says to clients while it takes no new work; none: it has enough of that.
struct Shortage {
  std::optional<Error> disk, memory;
};

/// What the programs of a worker use together.
struct WorkerNumbers {
  struct Disk {
    static constexpr std::uint64_t low_bytes = std::uint64_t{100} << 20U;

    std::uint64_t free_bytes = 0;
    bool is_full = false;

    [[nodiscard]] bool is_low() const { return free_bytes < low_bytes; }
  };
  std::optional<journal::Journal::Statistics> journal;  // none: nothing is kept
  std::optional<Disk> disk;                             // likewise
  std::uint64_t memory_bytes = 0, memory_bytes_max = 0;
  std::uint64_t stopped_for_memory = 0;  // programs
};

/// Whether a program may take more from its connectors. What it does not take waits where it is, and nothing is lost.
struct Allowance {
  std::int64_t wait_ns = 0;           // then it asks again; 0: it may go on
  std::size_t events_max = SIZE_MAX;  // in its next step
  std::string why = {};               // it waits: a sentence for the operator
};

}  // namespace varpulis::hosting
