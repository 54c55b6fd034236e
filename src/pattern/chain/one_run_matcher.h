#pragma once
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "data/key_table.h"
#include "pattern/chain/small_keys.h"
#include "pattern/chain/step_table.h"
#include "pattern/epoch_matching.h"
#include "pattern/events.h"
#include "pattern/expired_runs.h"

namespace varpulis::pattern {

/// Matches of an epoch, in the order in which they come out. Arrays are by match; those that nothing reads are empty.
struct OneRunMatches {
  data::Buffer<std::uint32_t> events;                // that completed them
  std::vector<data::Buffer<std::uint32_t>> rows;     // by step, of Program::shown: kept rows, or Events::row_ids
  data::Buffer<std::int64_t> first_times;            // Program::shows_first_time
  data::Buffer<std::uint32_t> counts;                // of events taken: Program::shows_events
  std::vector<data::Buffer<std::int64_t>> values;    // by number in Program::values
  std::vector<data::Value> keys;                     // of partitions: Program::shows_key
  std::vector<data::Value> partitions;               // the same as the first events spell them: Program::shows_partition
};

/// Matches a sequence of which a partition has one run at a time: because a repeated step compares its elements, or by `.stnm()`. Gives what
/// Matcher gives for it. A run lies where the number of its partition says: the step it has come to, the values it has captured, and the
/// last event of each step; what stands there of later steps means nothing. An event costs O(1). Where events have just numbers for all that is
/// compared, and come in order of time, no expression is evaluated and most branches go (one_run_numbers.cpp); of rises and falls, all (one_run_table.cpp).
class OneRunMatcher final : public EpochMatching {
 public:
  /// Whether it finds the matches of a program, of which no single elements are asked for.
  [[nodiscard]] static bool can_match(const Program& program);
  /// The program outlives it.
  explicit OneRunMatcher(const Program& program);

  /// So many events of an epoch come in; they stay until end_epoch().
  void begin_epoch(Events& events, std::size_t size);
  /// The next event of the epoch at the stream time `now`, which has reached no deadline that was not expired.
  void take(std::uint32_t event, std::int64_t now);
  /// Takes them all, at their own times: none is earlier than one before it or than stream time was. Deadlines are reached between them.
  void take_in_order();
  [[nodiscard]] const OneRunMatches& matches() const { return matches_; }
  [[nodiscard]] std::span<std::uint32_t> rows_to_keep() override;
  [[nodiscard]] std::span<const std::uint32_t> rows_to_forget() const override { return dropped_; }
  void end_epoch() override;

  [[nodiscard]] const data::DeadlineQueue::Entry* next_expiry() override;
  /// Runs whose deadline is before `time` are given up.
  void expire_before(std::int64_t time) {
    for (const auto* next = next_expiry(); next != nullptr && next->time < time; next = next_expiry()) expire();
  }
  void expire() override;

  [[nodiscard]] std::uint32_t size() const override { return live_; }
  [[nodiscard]] std::uint64_t most() const override { return most_; }
  [[nodiscard]] std::size_t partitions() const override { return partitions_.size(); }
  [[nodiscard]] std::uint64_t bytes() const override;
  [[nodiscard]] std::uint64_t needed_bytes() const override;
  bool evict() override;
  void clear() override;
  [[nodiscard]] std::uint64_t take_out_of_order() override { return std::exchange(out_of_order_, 0); }
  [[nodiscard]] std::uint64_t take_timed_out() override { return std::exchange(timed_out_, 0); }

  /// What runs hold, in the order in which save() names them.
  [[nodiscard]] std::vector<std::uint32_t> rows() const;
  void save(state::SnapshotWriter& to) const override;
  [[nodiscard]] Result<void> load(state::SnapshotReader& from, SavedEvents& events) override;

 private:
  /// What end_epoch() has to do for a partition, and take_in_order() need not ask again.
  enum class Seen : std::uint8_t { no, yes, has_numbers };
  struct Run {
    std::uint64_t serial = 0;     // order of opening; no other run has it
    std::int64_t start = 0;       // time of the first event; with slides_ of the first step's latest
    std::uint64_t position = 0;   // of the first event, in the whole input
    std::uint32_t step = none;    // that took the last event; none: the partition has no run
    std::uint32_t events = 0;     // taken
    std::uint32_t opened = none;  // the first event, until the epoch ends: serial and position are given to it then; none: it has them
    Seen seen = Seen::no;         // in this epoch
  };
  /// What a run has of a step.
  struct Taken {
    std::uint32_t events = 0;
    std::uint32_t row = none;   // the last one: its kept copy, or an event of the epoch, with of_epoch set; none: not shown
    std::uint32_t kept = none;  // the row that was held when the epoch began
  };
  static constexpr std::uint8_t equal = 1, less = 2, greater = 4, any_order = equal | less | greater;
  [[nodiscard]] static std::uint8_t accepted_by(Condition::Comparison::Order order);
  /// What a number of an event must be compared with another one that a run has captured. Numbers are words of eight bytes.
  struct Comparison {
    const std::uint64_t* numbers = nullptr;  // of the epoch's events
    std::uint32_t column = none;             // where they are: Events::key
    std::uint32_t slot = 0;                  // of the other one
    std::uint8_t accepts = any_order;        // orders, as bits
  };
  /// What an event must fulfil for a step beside its item bit, and what it leaves there.
  struct StepPlan {
    enum class Decides : std::uint8_t { nothing, comparison, expressions };
    Decides decides = Decides::nothing;
    std::uint32_t min = 1, max = 1;
    std::uint32_t hidden = none;          // bits of its row: all where it is not shown
    Comparison at_first, behind_another;  // as the step's first element, and as one behind another
    struct Capture {
      std::uint32_t slot = 0;
      const std::uint64_t* numbers = nullptr;  // of the epoch's events
    };
    std::vector<Capture> captures;
  };

  static constexpr std::uint32_t of_epoch = 0x80000000;
  /// What a row is called outside.
  [[nodiscard]] std::uint32_t name_of(std::uint32_t row) const { return row == none || (row & of_epoch) == 0 ? row : events_->row_ids[row ^ of_epoch]; }
  [[nodiscard]] std::uint32_t partition_of(std::uint32_t event) const { return program_.partitioned ? ids_[event] : 0; }
  [[nodiscard]] Taken* taken(std::uint32_t partition) { return taken_.data() + partition * steps_; }
  [[nodiscard]] const Taken* taken(std::uint32_t partition) const { return taken_.data() + partition * steps_; }
  [[nodiscard]] data::Value* captured(std::uint32_t partition) { return captured_.data() + partition * slots_; }
  [[nodiscard]] const data::Value* captured(std::uint32_t partition) const { return captured_.data() + partition * slots_; }
  [[nodiscard]] bool is_open(std::uint32_t partition, std::uint64_t serial) const {
    const Run& run = runs_[partition];
    return run.step != none && run.serial == serial && run.opened == none;
  }
  void add_partitions(std::size_t count);
  void see(std::uint32_t partition) {
    if (runs_[partition].seen != Seen::no) return;
    runs_[partition].seen = Seen::yes;
    seen_.push_back(partition);
  }

  // ---- One event ----
  [[nodiscard]] std::uint32_t step_for(std::uint32_t partition, std::uint32_t event);
  [[nodiscard]] bool fits(std::uint32_t partition, std::uint32_t step, std::uint32_t event);
  enum class Answer : std::uint8_t { no, yes, unknown };
  [[nodiscard]] Answer compare(const Comparison& comparison, const data::Value& other, std::uint32_t event) const;
  [[nodiscard]] bool condition_holds(std::span<const data::Value> known, std::uint32_t step, std::uint32_t event);
  [[nodiscard]] bool follows_element(std::span<const data::Value> known, std::uint32_t step, std::uint32_t event, bool is_first);
  [[nodiscard]] bool can_open(std::uint32_t partition, std::uint32_t event);
  void open(std::uint32_t partition, std::uint32_t event);
  void accept(std::uint32_t partition, std::uint32_t step, std::uint32_t event);
  void close(std::uint32_t partition);
  void add_match(std::uint32_t partition, std::uint32_t event);
  void forget_later_steps(std::uint32_t partition);

  // ---- Events of numbers (one_run_numbers.cpp) ----
  [[nodiscard]] data::Kind find_numbers();
  template <typename Number>
  void take_numbers(std::uint32_t begin, std::uint32_t end);
  template <typename Number>
  [[nodiscard]] bool prepare(std::uint32_t partition);

  // ---- Events through a table (one_run_table.cpp) ----
  void plan_table();
  [[nodiscard]] const std::uint64_t* find_compared_numbers() const;
  [[nodiscard]] bool take_by_table(std::uint32_t begin, std::uint32_t end, const std::uint64_t* numbers,
                                   data::Kind kind);
  void find_walkers(std::uint32_t begin, std::uint32_t end);
  [[nodiscard]] bool take_out(std::uint32_t partition, data::Kind kind, StepTable::Run& to);
  void add_walked_matches();
  void add_shown_of_run(std::uint32_t partition, const StepTable::Path& path);
  void put_back(std::uint32_t partition, const StepTable::Run& from, data::Kind kind);
  void enter_walkers();

  void enter(std::uint32_t partition, std::uint64_t position);
  void enter_expiry(std::uint32_t partition);
  [[nodiscard]] std::vector<std::uint32_t> in_order() const;

  const Program& program_;
  std::size_t steps_, slots_;            // of each partition
  std::uint32_t last_;                   // step
  bool slides_;                          // a run begins anew with each event of the first step
  bool replaces_first_ = false;          // the only event of a run by one that may open a run
  std::vector<StepPlan> plans_;          // by step
  std::vector<std::uint32_t> shown_;     // steps
  std::vector<std::uint32_t> step_of_slot_;
  std::vector<bool> may_lack_;           // by slot: if it has nothing, any event may follow
  std::optional<StepTable> table_;       // where the program is one for it
  data::KeyTable partitions_{1};
  SmallKeys small_keys_;
  // By partition.
  std::vector<Run> runs_;
  std::vector<Taken> taken_;
  std::vector<data::Value> captured_;
  std::vector<data::Value> partition_values_;  // as the first event spells them (Program::shows_partition)
  std::uint32_t live_ = 0;
  std::uint64_t most_ = 0;
  std::uint64_t serial_ = 0;
  std::uint64_t events_taken_ = 0;             // by all open runs
  data::DeadlineQueue expiries_;
  ExpiredRuns expired_{program_.partitioned};
  std::uint64_t timed_out_ = 0;
  std::uint64_t out_of_order_ = 0;
  std::vector<std::pair<std::uint64_t, std::uint32_t>> by_age_;  // the oldest runs, for evict(): serial and partition, the oldest last

  // Of the epoch.
  Events* events_ = nullptr;
  std::uint32_t size_ = 0;
  data::Buffer<std::uint32_t> ids_;            // of the events' partitions
  std::vector<std::uint32_t> seen_;            // partitions
  bool enters_later_ = false;                  // serial and position, when the epoch ends
  OneRunMatches matches_;
  std::vector<std::uint32_t> to_keep_, dropped_;
  std::vector<Taken*> holders_;                // of what is to be kept
  std::vector<data::Value> registers_;         // scratch

  // Of a walk through the table. The partitions that take part are walkers.
  data::Buffer<std::uint32_t> walkers_;
  data::Buffer<std::uint32_t> walker_of_event_;
  data::Buffer<std::uint32_t> walker_of_partition_;  // none but in find_walkers()
  data::Buffer<StepTable::Run> walking_;             // by walker
  StepTable::Output walked_;
};

}  // namespace varpulis::pattern
