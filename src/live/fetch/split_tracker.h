#pragma once
// Turns what sources report of their splits into wait lists. Everything that depends on timing is decided here, before
// the journal: stale states, expired waits, pauses and overflows.
#include <map>
#include <memory>

#include "live/merge_policy.h"
#include "live/message_batch.h"
#include "live/split_meter.h"
#include "live/split_status.h"
#include "live/task_progress.h"
#include "live/wait_list.h"

namespace varpulis::live {

/// Not thread-safe. A source is an index into the policies, and times are those of Clock::now().
class SplitTracker {
 public:
  /// A polling source that makes no call for this long was suspended or blocked, and may have fallen behind.
  static constexpr std::int64_t stale_after = ns_per_s;

  /// Splits are paused above an equal share of `budget_bytes`.
  explicit SplitTracker(std::size_t budget_bytes) : budget_bytes_(budget_bytes) {}
  void configure(std::vector<MergePolicy> policies);
  /// After configure(): the source is an awaited route from a task of this pipeline.
  void expect_task(std::size_t source, std::string pipeline) { sources_[source].task_of = std::move(pipeline); }

  /// Nothing is known of any source until note_started(). `journaled` is the last list in the journal.
  void start(std::string journaled, std::int64_t now);
  void note_started(std::size_t source);
  /// The last list stays in effect.
  void stop() { is_running_ = false; }

  // The calls of catalog::SplitPort and catalog::SourcePort.
  void note_call(std::size_t source, std::int64_t now);
  void expect_rounds(std::size_t source) { change(sources_[source].has_rounds, true); }
  [[nodiscard]] bool begin_round(std::size_t source);
  void end_round(std::size_t source, bool is_complete);
  [[nodiscard]] bool is_in_round(std::size_t source) const { return sources_[source].is_in_round; }
  [[nodiscard]] bool is_round_held(std::size_t source) const { return sources_[source].is_round_held; }
  void set_state(std::size_t source, std::string_view split, catalog::SplitState state);
  [[nodiscard]] bool is_paused(std::size_t source, std::string_view split);
  void select(std::size_t source, std::string_view split);
  void set_connected(std::size_t source, bool is_connected);
  void end(std::size_t source);
  void set_progress(std::size_t source, const TaskProgressPort::Report& report, std::int64_t now);
  /// Adds a batch with messages to SplitMeter::arriving_bytes.
  [[nodiscard]] std::shared_ptr<SplitMeter> add_batch(std::size_t source, std::string_view part, std::size_t bytes);

  /// For the next batch of the source.
  [[nodiscard]] Activity activity_of(std::size_t source) const;
  /// Until when the source is known to have delivered its messages, except those of awaited splits. None: not known.
  [[nodiscard]] std::optional<std::int64_t> checked_until(std::size_t source, std::int64_t now) const;
  /// Whether a polling source has stopped calling.
  [[nodiscard]] bool has_stale_source(std::int64_t now) const;

  /// The encoded list, if it has to be journaled before the next batch.
  [[nodiscard]] std::optional<std::string> take_wait_list(std::int64_t now);
  /// Whether the last take_wait_list() found anything to wait for, even a single split that needs no merge.
  [[nodiscard]] bool is_waiting() const { return is_waiting_; }
  /// Whether the journal's last list holds events.
  [[nodiscard]] bool is_holding() const { return !journaled_.empty(); }
  /// Stays true after the wait, until note_drained().
  [[nodiscard]] bool has_backlog() const { return has_backlog_; }
  void note_drained() { has_backlog_ = has_backlog_ && (is_waiting_ || !is_running_); }

  /// Expires waits and detects overflows, and adds a message for each. Call it regularly while is_waiting().
  /// `is_throttled`: the pipeline accepts no input, so this time does not count against the sources.
  void review(std::int64_t now, bool is_throttled, std::vector<std::string>& warnings);
  /// Whether a paused split has had space again since the last call.
  [[nodiscard]] bool take_resumable(std::size_t source);
  [[nodiscard]] std::shared_ptr<SplitMeter> meter_of(const SplitKey& split);

  /// Of the last list that was made.
  [[nodiscard]] const std::optional<Horizon>& horizon() const { return horizon_; }
  /// The rows of tasks that wait in the merge.
  [[nodiscard]] std::size_t task_bytes() const;
  /// Releases the rows up to `time` without waiting for all tasks, and counts an overflow.
  void force_horizon(std::int64_t time);

  struct Status {
    std::vector<SplitStatus> splits;
    std::uint64_t waits_expired = 0, overflows = 0;
  };
  /// On the reading thread.
  [[nodiscard]] Status status(std::size_t source) const;

 private:
  struct Wait {
    std::int64_t duration = 0;
    bool is_expired = false;
  };
  struct Split {
    catalog::SplitState state = catalog::SplitState::caught_up;
    std::shared_ptr<SplitMeter> meter;
    Wait wait = {};
    bool is_paused = false;
  };
  struct Source {
    MergePolicy policy;
    std::map<std::string, Split, std::less<>> splits = {};
    std::vector<std::shared_ptr<SplitMeter>> closed = {};  // may still have unprocessed input
    std::string selected = {};
    bool has_rounds = false, can_pause = false, has_paused = false, has_delivered = false;
    bool is_in_round = false, is_surveying = false;
    bool may_exceed_share = false;  // most of the budget is unused, as when few of many splits have a backlog
    bool is_round_held = false;     // the rest of the round may have earlier events
    bool is_unknown = false, is_unreachable = false, is_overflowing = false;
    std::int64_t called_at = 0, round_began_at = 0;
    std::optional<std::int64_t> checked_at = {};  // when its last complete round began
    Wait wait = {};                               // while it is unknown or unreachable
    std::uint64_t waits_expired = 0, overflows = 0;
    // Of an awaited route.
    std::string task_of = {};
    TaskProgressPort::Report report = {};
    std::optional<std::int64_t> input_at = {};       // when any task of its pipeline last reported new input
    std::optional<std::int64_t> doubted_since = {};  // input has resumed, so it may only seem idle

    [[nodiscard]] bool is_task() const { return policy.is_merged && !task_of.empty(); }
    /// The parts of a source without rounds are only offsets, such as the idempotency keys of a webhook.
    [[nodiscard]] bool splits_by_part() const { return has_rounds && selected.empty(); }
  };

  /// Assigns a member on which the list depends.
  template <typename Member, typename Value>
  void change(Member& member, const Value& value) {
    if (member == value) return;
    member = value;
    has_changed_ = true;
  }
  [[nodiscard]] Split& split_named(Source& source, std::string_view name);
  void check_stale(Source& source, std::int64_t now);
  [[nodiscard]] std::size_t merged_splits() const;
  [[nodiscard]] bool is_full(const Source& source, const Split& split) const;
  [[nodiscard]] static bool is_lagging(const Source& task);
  [[nodiscard]] static bool is_abandoned(const Source& task);
  [[nodiscard]] bool is_ahead_of_lagging_input(const Source& task) const;
  void update_horizon();
  [[nodiscard]] bool holds_others(const Source& source, catalog::SplitState state) const;
  [[nodiscard]] static std::vector<WaitList::Split> awaited_splits(const Source& source);
  [[nodiscard]] WaitList make_list();
  void review_waits(Source& source, std::int64_t elapsed, std::vector<std::string>& warnings);
  void review_overflow(Source& source, std::vector<std::string>& warnings);

  std::size_t budget_bytes_;
  std::vector<Source> sources_;
  std::map<SplitKey, std::weak_ptr<SplitMeter>> meters_;  // also of splits that only queued events refer to
  std::string journaled_;
  std::optional<Horizon> horizon_;
  std::int64_t forced_limit_ = INT64_MIN;
  std::size_t bytes_since_list_ = 0;
  std::int64_t reviewed_at_ = 0;
  bool is_running_ = false, has_changed_ = false, is_waiting_ = false, has_backlog_ = false;
};

}  // namespace varpulis::live
