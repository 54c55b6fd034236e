#pragma once
// The last stage of live input: decides the order in which records become events (docs/adr/0055).
#include <deque>

#include "base/clock.h"
#include "live/decode/record_decoder.h"
#include "live/intake_statistics.h"
#include "live/merge/split_merge.h"
#include "live/merge/split_watermarks.h"
#include "live/split_meter.h"

namespace varpulis::live {

/// Batches that need no merge are *ready*, and precede the queued ones. The order follows from the journal alone,
/// provided that everything releasable is released before the next entry while is_merging().
class Merger {
 public:
  /// All of it outlives the merger.
  struct Parts {
    std::span<const InputSpec> inputs;
    MessageTypes& types;
    InputClocks& clocks;
    RecordDecoder& decoder;
    const RecordIsolation& isolation;
    Clock& clock;  // only for the end of a probation, which the caller journals
    std::function<std::shared_ptr<SplitMeter>(const SplitKey&)> meter_of;
  };
  explicit Merger(Parts parts) : parts_(std::move(parts)) {}
  void configure(const plan::Plan& plan);

  void push(RecordBatch batch);
  /// Bypasses the merge: the rest of the entry at which a checkpoint was taken.
  void push_ready(RecordBatch batch);
  void wait_for(WaitList list, std::uint64_t entry, EventTime arrival);
  /// Applies a `checked_connector` batch.
  void note_checked(std::string_view connector, std::int64_t time);
  /// Ends all waits. True: there was one.
  bool stop_waiting();

  /// The batch of the next record. Null: another entry is needed.
  [[nodiscard]] const RecordBatch* next() const;
  /// Decodes some records. Requires next(). `last_entry` is the last one that was pushed.
  [[nodiscard]] Result<void> release(const RecordDecoder::Target& target, std::uint64_t last_entry);
  /// Without next(): lets time catch up after a wait. False: there is nothing to do.
  [[nodiscard]] bool advance_time(data::EpochBuilder& builder);

  [[nodiscard]] bool has_ready() const { return !ready_.empty(); }
  /// The first ready batch that the journal has, or null.
  [[nodiscard]] const RecordBatch* first_journaled() const;
  [[nodiscard]] bool has_queued() const { return !merge_.empty(); }
  [[nodiscard]] bool is_merging() const;
  [[nodiscard]] bool is_drained() const { return ready_.empty() && merge_.is_drained(); }
  [[nodiscard]] bool admits_tick(EventTime clock) const { return !is_merging() || merge_.horizon_admits(clock.ns); }
  [[nodiscard]] const WaitList& wait_list() const { return merge_.wait_list(); }
  [[nodiscard]] const SplitWatermarks& watermarks() const { return watermarks_; }
  [[nodiscard]] std::vector<std::string> take_warnings() { return watermarks_.take_warnings(); }
  /// Adds its records to the waiting ones.
  void add_statistics(IntakeStatistics& statistics) const;

  // merger_clocks.cpp
  /// When the probation of a ClockGuard must be ended, as Clock::now(). None: there is none.
  [[nodiscard]] std::optional<std::int64_t> probation_end() const { return probation_end_; }
  /// The tick that ends it is on its way through the journal.
  void await_probation_end() { probation_end_ = INT64_MAX; }
  void end_probations();

  // merger_tasks.cpp
  struct Overflow {
    std::int64_t time = 0;  // a horizon that releases half of the rows
    std::size_t bytes = 0;
  };
  /// Of the rows of independent tasks. None: `horizon` is about to release some.
  [[nodiscard]] std::optional<Overflow> overflow_at(const Horizon& horizon) const;

  // merger_state.cpp
  /// Lines that begin with a tab.
  [[nodiscard]] std::string save() const;
  /// The batches that no journal entry restores, queued ones first.
  [[nodiscard]] std::vector<const RecordBatch*> stored_batches() const;
  /// `stored` has a batch for each run of stored_batches(). `lines` may contain others than those of save().
  [[nodiscard]] Result<void> load(std::span<const std::string_view> lines, std::deque<RecordBatch> stored);

 private:
  struct ReadyBatch {
    RecordBatch records;
    bool holds_clock = false;  // it passes a merge that is waiting
  };
  /// Has one time for each record.
  struct QueuedBatch final : SplitMerge::Batch {
    explicit QueuedBatch(RecordBatch batch) : records(std::move(batch)) {}
    [[nodiscard]] std::int64_t broker_time() const override { return records.runs().front().time.ns; }

    RecordBatch records;
    std::size_t bytes_per_record = 0;
    SplitWatermarks::Split* active = nullptr;  // null: it has no activity
  };

  void enqueue(std::unique_ptr<QueuedBatch> batch);
  [[nodiscard]] Result<void> release_queued(const RecordDecoder::Target& target, std::uint64_t last_entry);
  [[nodiscard]] Result<void> release_run(const SplitMerge::Run& run, const RecordDecoder::Target& target,
                                         std::uint64_t last_entry);
  void apply_reader_limits(EventTime arrival, data::EpochBuilder& builder);
  void limit_clock(data::EpochBuilder& builder, std::uint32_t first, EventTime before, bool holds_clock);

  void preview_clocks(const QueuedBatch& batch);
  void set_merge_times(QueuedBatch& batch, std::int64_t previous);
  void follow_probations();

  void find_task_types(const plan::Plan& plan);
  [[nodiscard]] bool is_from_task(const InputSpec& input) const;
  static void sort_task_rows(QueuedBatch& batch);
  void add_time_marks(std::int64_t time, std::uint64_t entry, EventTime arrival);

  [[nodiscard]] Result<void> load_index(std::string_view index, std::string_view ties, std::deque<RecordBatch>& stored);
  [[nodiscard]] std::string save_watermarks() const;
  [[nodiscard]] bool load_watermarks(std::string_view bytes);

  Parts parts_;
  std::vector<bool> is_merged_;  // by input, as in MergePolicy
  std::deque<ReadyBatch> ready_;
  SplitMerge merge_;
  SplitWatermarks watermarks_;
  bool has_raised_limits_ = false;        // and no position has carried them yet
  std::optional<EventTime> passed_time_;  // the latest event that was kept from advancing the engine clock
  std::optional<std::int64_t> probation_end_;
  std::vector<std::string> task_types_;  // that awaited routes deliver
};

}  // namespace varpulis::live
