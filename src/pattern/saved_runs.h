#pragma once
// Runs as snapshots hold them: by what they have taken, whichever matcher has them. Every matcher writes this and reads it.
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "data/value.h"
#include "pattern/program.h"
#include "state/keyed_items.h"

namespace varpulis::pattern {

/// In place of an event's position or root: the matcher that held the run had no use for it.
inline constexpr std::uint64_t unknown_place = UINT64_MAX;

/// Events that a step of a run took one after the other.
struct TakenEvents {
  enum class Kind : std::uint8_t {
    one,
    counted,  // so many, of which nothing else is known
    listed,   // a part of a list: other runs have taken from it, too
    unread,   // none so far: a list from `from` on came for the step, and the run has yet to look at it
  };
  Kind kind = Kind::one;
  std::uint32_t step = 0;
  std::uint32_t row = none;     // of one: the number of its kept copy
  std::uint32_t list = none;
  std::uint64_t from = 0, to = 0;  // places in the list; of `counted`, the second is how many
  std::int64_t time = 0;        // of one whose position is known
  std::uint64_t position = unknown_place, root = unknown_place;
  data::Value spelling;         // the partition's key as this event has it, if that is not as the run's first one has it
};

struct SavedRun {
  std::uint64_t serial = 0;              // order of opening
  std::uint64_t position = 0;  // when it is written: where it opened, which orders the runs of different shards
  bool is_past = false;                  // it takes nothing any more, and is there to be shown
  data::Value key;                       // of its partition, if there are some
  data::Value spelling;                  // the same as its first event has it
  std::vector<data::Value> values;       // captured, in the order of RunsWriter::slots()
  std::vector<std::uint64_t> blocked;    // by sequence: Progress::blocked
  std::vector<TakenEvents> taken;
  std::vector<data::Value> captured;     // when it is read: by slot of the program that reads
  std::string_view key_text = {};        // when written without an outline: replaces key and spelling, unless empty
};

/// A run with a key, one event and no captured values: the bulk of most large states.
struct OpenedRun {
  std::uint64_t serial = 0, position = 0, root = 0;
  std::int64_t time = 0;
  std::uint32_t row = none;  // the number of the event in the snapshot
  bool has_text = false;
  std::string_view text;  // the key if has_text; points into the snapshot
  data::Value key;        // otherwise
};

/// Kept copies of events by the numbers that they get in a snapshot, each once.
class RowNumbers {
 public:
  void add(std::uint32_t row) {
    if (row == none) return;
    if (row >= number_of_.size()) number_of_.resize(row + std::size_t{1}, none);
    if (number_of_[row] != none) return;
    number_of_[row] = static_cast<std::uint32_t>(rows_.size());
    rows_.push_back(row);
  }
  [[nodiscard]] std::uint32_t of(std::uint32_t row) const { return row == none ? none : number_of_[row]; }
  /// By number.
  [[nodiscard]] const std::vector<std::uint32_t>& rows() const { return rows_; }

 private:
  std::vector<std::uint32_t> number_of_, rows_;
};

/// Stores references to events or lists as the difference from the previous reference. Their numbers shift whenever an
/// earlier run ends; the differences do not, so an unchanged run keeps its bytes and incremental checkpoints stay small.
class ReferenceCoder {
 public:
  /// Writes one word: the reference in the upper half, and `head`, in which bit 15 is reserved, in the lower half.
  void put(state::SnapshotWriter& to, state::TableKind table, std::uint32_t number, std::uint64_t head);
  /// The number that such a word refers to. Resharding and state version 2 write absolute numbers.
  [[nodiscard]] std::uint32_t get(std::uint64_t word);

 private:
  std::uint32_t previous_ = 0;
};

/// What the values that matchers know by number are called. Names outlive programs, numbers do not.
class EventNames {
 public:
  EventNames() = default;
  EventNames(const EventNames&) = delete;
  EventNames& operator=(const EventNames&) = delete;
  virtual ~EventNames() = default;
  /// The field that a slot captures.
  [[nodiscard]] virtual std::string of_slot(std::uint32_t slot) const = 0;
  /// What an event gives for a column of Events::key: a field, or an expression.
  [[nodiscard]] virtual std::string of_column(std::uint32_t column) const = 0;
};

/// The events of a snapshot, for the program that reads it: that may ask for other fields than the one that wrote it.
class SavedEvents : public EventNames {
 public:
  /// Names of the values that runs have of the last event of a step.
  [[nodiscard]] virtual std::span<const std::string> fields_of(std::uint32_t step) const = 0;
  /// How many events there are.
  [[nodiscard]] virtual std::size_t size() const = 0;
  /// A field of an event, missing if it was not kept.
  [[nodiscard]] virtual data::Value value(std::uint32_t event, std::string_view field) const = 0;
  /// The kept copy of an event that stands for an item, with a reference of its own, or none where the program reads none. `names` and `values`: what
  /// is known of it besides; `event` may be none.
  [[nodiscard]] virtual std::uint32_t keep(std::uint32_t item, std::uint32_t event, std::span<const std::string> names, std::span<const data::Value> values) = 0;
};

/// Writes the runs of a program: begin(), its lists with their events, begin_runs(), and as many runs, oldest first.
class RunsWriter {
 public:
  RunsWriter(state::SnapshotWriter& to, const Program& program);

  /// Those whose values are saved with a run: step by step, in the order of Step::slots.
  [[nodiscard]] const std::vector<std::uint32_t>& slots() const { return slots_; }
  /// `next_serial`: of the run that opens next. `most`: how many there were at a time.
  void begin(std::uint64_t next_serial, std::uint64_t most, std::uint64_t lists);
  /// Within a state::Record that also covers the events of the list.
  void begin_list(std::uint32_t step, std::uint64_t events);
  void put(const TakenEvents& events);
  void begin_runs(std::uint64_t runs);
  void put(const SavedRun& run);

 private:
  state::SnapshotWriter& to_;
  const Program& program_;
  std::vector<std::uint32_t> slots_;
  ReferenceCoder event_references_, list_references_;
};

/// Reads that again.
class RunsReader {
 public:
  struct List {
    std::uint32_t step = 0;
    std::vector<TakenEvents> events;
  };
  RunsReader(state::SnapshotReader& from, const Program& program, SavedEvents& events);

  /// What stands before the runs.
  [[nodiscard]] Result<void> begin();
  [[nodiscard]] std::uint64_t next_serial() const { return next_serial_; }
  [[nodiscard]] std::uint64_t most() const { return most_; }
  [[nodiscard]] std::uint64_t size() const { return size_; }
  [[nodiscard]] const std::vector<List>& lists() const { return lists_; }
  /// The next run.
  [[nodiscard]] Result<void> next(SavedRun& run);
  /// A faster next(). Returns false, without reading anything, for any other kind of run.
  [[nodiscard]] bool next_opened(OpenedRun& run);
  /// The kept copy of one of the events that the run has taken, by its place in SavedRun::taken.
  [[nodiscard]] std::uint32_t keep(const SavedRun& run, std::size_t place);
  /// The same of an event of a list.
  [[nodiscard]] std::uint32_t keep(const TakenEvents& event) { return events_.keep(event.step, event.row, {}, {}); }

 private:
  /// Where the value of a slot is found.
  struct Source {
    std::uint32_t slot = 0, step = 0;
    std::uint32_t value = none;  // in SavedRun::values; none: in the step's last event
    std::string field;
  };
  [[nodiscard]] Result<void> get(TakenEvents& events);
  void capture(SavedRun& run) const;

  state::SnapshotReader& from_;
  const Program& program_;
  SavedEvents& events_;
  std::vector<std::size_t> first_value_;    // by step; one more at the end
  std::vector<Source> sources_;
  std::vector<std::uint32_t> last_taken_;   // by step: place in SavedRun::taken, or none
  std::vector<List> lists_;
  std::uint64_t next_serial_ = 0, most_ = 0, size_ = 0, serial_ = 0;
  bool has_text_keys_ = true;  // so far
  ReferenceCoder event_references_, list_references_;
};

/// Of what no run of the program can be.
[[nodiscard]] Error impossible_runs();

}  // namespace varpulis::pattern
