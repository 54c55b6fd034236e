#pragma once
#include <optional>
#include <utility>

#include "data/deadline_queue.h"
#include "data/held_times.h"
#include "pattern/bound.h"
#include "pattern/expired_runs.h"
#include "pattern/matching.h"
#include "pattern/run_observer.h"
#include "pattern/runs/runs.h"
#include "pattern/runs/sliding.h"
#include "state/expired_keys.h"

namespace varpulis::pattern {

/// Matches one program, event by event: skip till next match with overlapping runs and what modes and policies make of it. An event costs
/// O(1) besides the runs that it can extend or end, and those that wait in one repeated step for events of one key are extended together.
class Matcher final : public Matching, public MatchElements {
 public:
  explicit Matcher(const Program& program);

  /// Is told what becomes of runs; may be null. Before the first event: an observed run is offered each event and takes
  /// it for itself.
  [[nodiscard]] RunObserver* observer() const { return observer_; }
  void set_observer(RunObserver* observer) {
    observer_ = observer;
    runs_.set_shared_steps(observer == nullptr ? shareable_steps() : 0);
    runs_.set_backlog_steps(observer == nullptr ? backlog_steps() : 0);
    runs_.keep_by_limit(observer == nullptr && program_.fast_paths);
  }

  void take(std::uint32_t event, std::int64_t now, Events& events, Matches& matches) override;
  /// Applies only the negations of an event without the key, which another shard owns.
  void take_negations(std::uint32_t event, Events& events);
  [[nodiscard]] bool sees_every_event() const override { return sees_every_event_; }
  [[nodiscard]] std::optional<Expiry> next_expiry() override;
  /// Nothing expires before this.
  [[nodiscard]] std::int64_t earliest_expiry() {
    while (!expiries_.empty() && !(is_open(expiries_.front()) && is_due_then(expiries_.front()))) expiries_.pop();
    if (is_chronological_next()) return chronological_deadline();
    return expiries_.empty() ? INT64_MAX : expiries_.front().time;
  }
  void expire(Events& events, Matches& matches) override;
  /// With a time per key: the next expiry among the runs of one partition, whose events come in time order.
  [[nodiscard]] std::optional<Expiry> next_expiry_of(std::uint32_t partition);
  /// Ends what next_expiry_of() returns, ahead of the runs of other partitions.
  void expire_in(std::uint32_t partition, Events& events, Matches& matches);
  /// Removes the deadlines of ended runs once they outnumber the others. An open run before them keeps them queued.
  void compact_expiries();
  /// Passes an open run on as if it matched now, with what it has taken so far.
  void show(std::uint32_t run, std::int64_t time, const Events& events, Matches& matches) { matches.match(view(run, time, events)); }
  /// The items that may open a run.
  [[nodiscard]] std::uint64_t openers() const { return openers_; }
  /// Whether an expiry can have a result.
  [[nodiscard]] bool expiry_matters() const { return expiry_matters_; }
  [[nodiscard]] std::int64_t output_time_lower_bound() override;
  /// End of input: the open runs, in the order of opening. All are to be ended, oldest first by time.
  [[nodiscard]] std::vector<std::uint32_t> open_runs() const { return runs_.in_order(); }
  /// Ends one of them; it comes out if it waited for its end: then true, and if a match before it has dropped it.
  bool finish(std::uint32_t run, Events& events, Matches& matches);
  [[nodiscard]] std::optional<std::uint64_t> oldest() override {
    return runs_.oldest() == none ? std::nullopt : std::optional(runs_.position_of(runs_.oldest()));
  }
  [[nodiscard]] std::uint64_t needed_bytes() const override { return runs_.needed_bytes(); }
  bool evict(Events& events) override;
  void end_epoch(const Events& events) override {
    runs_.settle(events);
    runs_.forget_empty_partitions();
    if (has_computed_limit()) compact_expiries();
  }

  [[nodiscard]] data::KeyTable& partitions() override { return runs_.partitions(); }
  void may_be_empty(std::span<const std::uint32_t> partitions) override { runs_.may_be_empty(partitions); }
  [[nodiscard]] const MatchElements* elements() const override { return this; }
  [[nodiscard]] std::int64_t time_of(std::uint32_t element) const override { return runs_.element(element).time; }
  [[nodiscard]] std::uint64_t position_of(std::uint32_t element) const override { return runs_.element(element).position; }
  [[nodiscard]] std::uint64_t root_of(std::uint32_t element) const override { return runs_.element(element).root; }
  [[nodiscard]] std::uint32_t row_of(std::uint32_t element) const override { return runs_.element(element).row; }
  [[nodiscard]] std::uint32_t step_of(std::uint32_t element) const override { return runs_.element(element).step; }
  void elements_of(const Match& match, std::vector<std::uint32_t>& into) const override;
  [[nodiscard]] std::span<const data::Value> captured_of(const Match& match) const override { return runs_.captured(match.run); }
  [[nodiscard]] const data::Value& partition_of(const Match& match) const override { return runs_.partition_value(match.run); }
  [[nodiscard]] const data::Value& key_of(const Match& match) const override {
    return runs_.partitions().key(runs_.run(match.run).partition)[0];
  }
  [[nodiscard]] Usage usage() const override {
    return {.keys = runs_.partitions().size(),
            .rows = runs_.size(),
            .bytes = runs_.bytes() + visited_.bytes() + expiries_.size() * sizeof(data::DeadlineQueue::Entry),
            .most_rows = runs_.most()};
  }

  // ---- What a run waits for, for explanations ----
  /// Whether the run has taken an event that stems from the same one.
  [[nodiscard]] bool holds_sibling(std::uint32_t run, std::uint32_t event, const Events& events) const;
  struct Reach {
    std::uint32_t step = 0;
    std::uint32_t before = none;  // the nearest step before it that has taken something
    bool barred = false;          // an event of a negation came
  };
  /// Steps that could take the run's next event.
  void reachable(std::uint32_t run, std::vector<Reach>& into);
  /// The captured values that an event's condition for a step reads; false: it is the first one of a step that compares its events, and there
  /// is nothing to compare it with.
  [[nodiscard]] bool registers_of(std::uint32_t run, std::uint32_t step, std::vector<data::Value>& into) const;
  /// Brings what the condition of a step or a negation reads of all events taken up to date in the run's captured values.
  void compute_values(std::uint32_t run, std::uint32_t item, const Events& events);
  /// The time of the first event that the run would have beside an event of this time.
  [[nodiscard]] std::int64_t start_for(std::uint32_t run, std::int64_t time) const;
  /// The time that the run may take, in ns. Requires Program::within.
  [[nodiscard]] std::int64_t time_limit_of(std::uint32_t run) const {
    return has_computed_limit() ? computed_limit_of(run) : *program_.within;
  }
  [[nodiscard]] std::int64_t deadline_of_run(std::uint32_t run) const;

  [[nodiscard]] Runs& runs() { return runs_; }
  [[nodiscard]] const Runs& runs() const { return runs_; }
  [[nodiscard]] std::uint64_t take_out_of_order() override { return std::exchange(out_of_order_, 0); }
  /// Events of correlated negations that came after a deadline of their key, and events that open a run after its
  /// deadline. take_out_of_order() does not count them: its value must not depend on shards or restarts.
  [[nodiscard]] std::vector<std::uint32_t> take_missed_deadlines() { return std::exchange(missed_deadlines_, {}); }
  [[nodiscard]] std::uint64_t take_timed_out() override { return std::exchange(timed_out_, 0); }

  void save(state::SnapshotWriter& to, const RowNumbers& rows) const;
  [[nodiscard]] Result<void> load(state::SnapshotReader& from, SavedEvents& saved, Events& events);
  // The same of release 0.1; the second one reads what a OneRunMatcher has saved.
  [[nodiscard]] Result<void> load_v1(state::SnapshotReader& from, std::span<const std::uint32_t> rows, Events& events);
  [[nodiscard]] Result<void> load_of_one_run_v1(state::SnapshotReader& from, std::span<const std::uint32_t> rows, Events& events);

 private:
  static constexpr std::uint32_t not_taken = none;

  // ---- Taking an event (run_advance.cpp) ----
  [[nodiscard]] bool is_in_time(std::uint32_t run, std::uint32_t step, std::int64_t time) const;
  /// Whether an event of this time comes when the run's time is over. Such a run is still open while something before the pattern holds rows
  /// that may belong to it. A run whose first events leave is not over while one of them is in time.
  [[nodiscard]] bool is_over(std::uint32_t run, std::int64_t time) const {
    if (!program_.within || runs_.run(run).first == none ||
        !is_longer_than(runs_.start_of(run), time, time_limit_of(run)))
      return false;
    return sliding_ != Sliding::whole || is_longer_than(start_for(run, time), time, *program_.within);
  }
  void catch_up(std::uint32_t run, Events& events);
  [[nodiscard]] bool fits(std::uint32_t run, std::uint32_t step, std::uint32_t event, Events& events);
  [[nodiscard]] bool condition_holds(std::uint32_t run, std::uint32_t item, std::uint32_t event, Events& events);
  [[nodiscard]] bool follows_element(std::uint32_t run, std::uint32_t step, std::uint32_t event, Events& events);
  [[nodiscard]] std::uint32_t step_before(std::uint32_t run, std::uint32_t step) const;
  template <typename Use>
  bool each_reachable(std::uint32_t run, std::uint32_t sequence, Use use) const;
  /// Offers the event to a sequence of the run: the step that took it, counted in the sequence, or none.
  std::uint32_t offer(std::uint32_t run, std::uint32_t sequence, std::uint32_t event, Events& events);
  bool offer(std::uint32_t run, const Part& part, std::uint32_t event, Events& events);
  // Parts one after the other (succession.cpp).
  [[nodiscard]] bool is_succession() const { return program_.root.kind == Part::Kind::conjunction && program_.root.sequence != none; }
  [[nodiscard]] bool may_be_left_out(const Part& part) const;
  [[nodiscard]] bool has_begun(std::uint32_t run, const Part& part) const;
  [[nodiscard]] bool is_passable(std::uint32_t run, const Part& part) const;
  struct Reachable {
    std::uint32_t begin = 0, end = 0;
  };
  /// The parts that can take the next event: from the last one that has taken something.
  [[nodiscard]] Reachable reachable_parts(std::uint32_t run) const;
  [[nodiscard]] bool ends_between_parts(std::uint32_t run, const Sequence& gaps, std::uint32_t negation) const;
  [[nodiscard]] bool is_passed(std::uint32_t run, std::uint32_t sequence) const;
  [[nodiscard]] bool offer_in_order(std::uint32_t run, std::uint32_t event, Events& events);
  [[nodiscard]] bool last_part_may_go_on(std::uint32_t run) const;
  void update_waiting(std::uint32_t run);
  void go_on();
  void wait_for(std::uint32_t run, std::uint32_t step);

  // ---- Repetitions that runs share ----
  [[nodiscard]] std::uint64_t shareable_steps() const;
  [[nodiscard]] std::uint64_t backlog_steps() const;
  void begin_shared(std::uint32_t event, std::uint32_t partition, Events& events);
  [[nodiscard]] bool is_late_for_some(std::uint32_t repetition, std::int64_t time) const;
  void take_shared(std::uint32_t event, std::uint32_t partition, Events& events);
  void join_shared(std::uint32_t event, Events& events);
  void stop_sharing(std::uint32_t repetition, Events& events);
  [[nodiscard]] bool has_taken_sibling(std::uint32_t repetition, std::uint32_t event, const Events& events) const;
  [[nodiscard]] bool may_differ_by_sibling(std::uint32_t repetition, std::uint32_t event, const Events& events) const;

  // ---- State of a run ----
  [[nodiscard]] bool is_open(const data::DeadlineQueue::Entry& expiry) const {
    const Run& run = runs_.run(expiry.slot);
    return run.live && run.serial == expiry.serial && !run.is_past;
  }
  [[nodiscard]] bool is_complete(std::uint32_t run, std::uint32_t sequence) const;
  [[nodiscard]] bool is_filled(std::uint32_t run, const Part& part) const;
  [[nodiscard]] bool is_complete(std::uint32_t run) const { return is_filled(run, program_.root); }
  [[nodiscard]] bool may_go_on(std::uint32_t run) const;
  [[nodiscard]] bool comes_out_at_end(std::uint32_t run) const;
  [[nodiscard]] const Sequence& only_sequence() const { return program_.sequences.front(); }

  // ---- What an event does to the runs of its partition (matcher.cpp) ----
  void negate(std::uint32_t event, Events& events);
  void negate(std::uint32_t run, std::uint32_t negation, std::uint32_t event, Events& events);
  // missed_deadlines.cpp
  void note_expired(std::uint32_t run, std::int64_t deadline);
  void note_delayed(std::uint32_t event, std::int64_t now, const Events& events);
  void collect(std::uint32_t event, Events& events);
  [[nodiscard]] std::uint32_t repetition_taking(std::uint32_t step, std::uint32_t event, std::uint32_t partition, const Events& events) const;
  struct Outcome {
    bool took = false, matched = false;
  };
  Outcome advance(std::uint32_t run, std::uint32_t event, Events& events, Matches& matches);
  bool open(std::uint32_t event, bool completed, Events& events, Matches& matches);
  /// Matches that are due because `step` took an element; true if there was one. Ends the run where it ends.
  bool after_taking(std::uint32_t run, std::uint32_t step, std::int64_t time, Events& events, Matches& matches);

  // ---- Runs whose first events leave (sliding_matcher.cpp) ----
  [[nodiscard]] bool leave_out_older(std::uint32_t run, Events& events, Matches& matches);
  /// Whether a full run goes on without its first event.
  [[nodiscard]] bool goes_on_from_next(std::uint32_t run) const;
  void take_apart(std::uint32_t event, std::uint32_t partition, Events& events, Matches& matches);
  void pass_over_apart(std::uint32_t partition, std::uint32_t event, Events& events, Matches& matches);
  void follow_from(std::uint32_t event, std::uint32_t partition, Events& events);
  void expire_apart(std::uint32_t run, std::int64_t deadline, Events& events, Matches& matches);
  [[nodiscard]] std::uint32_t first_in_time(std::uint32_t partition) const;
  void end_all(std::uint32_t partition, RunObserver::End why, Events& events);
  bool end_together(std::uint32_t partition, std::optional<std::int64_t> deadline, RunObserver::End why, Events& events, Matches& matches);

  // ---- A time limit for each run (computed_limit.cpp) ----
  [[nodiscard]] bool has_computed_limit() const { return program_.limit_slot != none; }
  [[nodiscard]] std::int64_t computed_limit_of(std::uint32_t run) const;
  [[nodiscard]] std::int64_t computed_deadline_of(std::uint32_t run) const;
  /// After the run took the current event. False: it cannot match any more, and has ended or waits to expire.
  [[nodiscard]] bool compute_limit(std::uint32_t run, Events& events);
  [[nodiscard]] bool awaits_absence() const {
    return is_sequence_ ? !only_sequence().absent.empty() : !program_.absent.empty();
  }

  // ---- How runs end (run_termination.cpp) ----
  [[nodiscard]] bool comes_out_if_passed_over(std::uint32_t run) const;
  [[nodiscard]] bool ends_if_passed_over(std::uint32_t run) const { return program_.strict || comes_out_if_passed_over(run); }
  /// Whether it can, while it shares this step.
  [[nodiscard]] bool ends_if_passed_over_in(std::uint32_t step) const { return program_.strict || step == only_sequence().steps.back(); }
  [[nodiscard]] bool is_due_later(std::uint32_t run, std::uint32_t event, const Events& events) const;
  void pass_over(std::uint32_t run, std::uint32_t event, Events& events, Matches& matches);
  void come_out(std::uint32_t run, std::int64_t time, RunObserver::End why, Events& events, Matches& matches);
  void drop_others(std::uint32_t partition, std::uint32_t matched, Events& events);
  [[nodiscard]] bool skips_to_step() const { return program_.skip == Skip::to_first || program_.skip == Skip::to_last; }
  [[nodiscard]] std::uint64_t position_to_skip_to(std::uint32_t run);
  void drop_begun_before(std::uint32_t partition, std::uint32_t matched, Events& events);
  void note_first(std::uint32_t run);
  void drop_same_first(std::uint32_t partition, Events& events);
  void enter_expiry(std::uint32_t run);
  [[nodiscard]] std::int64_t chronological_deadline() const {
    return deadline_of(runs_.start_of(runs_.first_chronological()), *program_.within);
  }
  /// Whether Runs::first_chronological() expires before the front of the queue.
  [[nodiscard]] bool is_chronological_next() const {
    const std::uint32_t run = runs_.first_chronological();
    if (run == none) return false;
    return expiries_.empty() || data::DeadlineQueue::Entry{.time = chronological_deadline(),
                                                           .serial = runs_.run(run).serial} < expiries_.front();
  }
  void expire_run(std::uint32_t run, std::int64_t deadline, Events& events, Matches& matches);
  [[nodiscard]] std::uint32_t first_to_expire(std::uint32_t partition) const;
  [[nodiscard]] bool is_due_then(const data::DeadlineQueue::Entry& expiry);
  [[nodiscard]] bool is_over_at(const data::DeadlineQueue::Entry& expiry);
  [[nodiscard]] std::int64_t held_by(std::uint32_t slot) const;
  void end(std::uint32_t run, RunObserver::End why, Events& events) {
    if (observer_ != nullptr) observer_->ended(run, why, event_);
    runs_.close(run, events);
  }

  // ---- Results (results.cpp) ----
  void report(std::uint32_t run, std::int64_t time, Events& events, Matches& matches);
  void report_subsets(std::uint32_t run, std::optional<std::int64_t> time, Events& events, Matches& matches);
  /// `screen`: null if the match needs all its values.
  [[nodiscard]] Match view(std::uint32_t run, std::int64_t time, const Events& events, Matches* screen = nullptr);
  [[nodiscard]] data::Value value_of(const SequenceValue& of, std::size_t number, std::uint32_t run,
                                     const Events& events, std::uint64_t& left_out);
  void leave_out_others(std::uint32_t run, const Part& part, bool is_part);

  const Program& program_;
  RunObserver* observer_ = nullptr;
  Runs runs_;
  std::uint32_t event_ = none;  // at hand
  std::int64_t time_ = INT64_MIN;  // its
  Sliding sliding_;
  bool is_sequence_;
  bool refers_to_itself_ = false, repeats_ = false;
  bool last_repeats_ = false;
  bool waits_for_end_ = false;  // a complete run comes out when it ends
  bool one_run_ = false;        // of a partition at a time
  bool replaces_anchor_ = false;
  bool scans_ = false;      // an event may end any run of its partition
  bool ends_runs_ = false;  // it ends runs that are known (Runs::ending)
  bool sees_every_event_ = false;
  bool expiry_matters_ = false;
  std::uint64_t openers_ = 0;  // items that may open a run
  std::uint64_t step_bits_ = 0, negation_bits_ = 0;
  std::vector<std::uint32_t> sequence_of_step_, place_of_step_;
  std::vector<std::uint32_t> part_of_sequence_;  // of a succession
  std::uint64_t barred_ = 0;  // items that keep an event from opening a run: steps that take none
  data::DeadlineQueue expiries_;  // of runs that slide or opened out of order
  ExpiredRuns expired_{program_.partitioned};
  state::ExpiredKeys expired_keys_;  // of correlated negations
  std::vector<std::uint32_t> missed_deadlines_;
  std::uint64_t timed_out_ = 0;
  std::uint64_t out_of_order_ = 0;
  data::HeldTimes held_;  // of runs that come out when they end, by held_by()
  // Scratch memory.
  std::vector<std::uint32_t> candidates_;
  std::uint32_t visit_ = 0;
  LazyArray<std::uint32_t> visited_;  // by run: the last visit_ that marked it as a candidate
  /// A run that takes the event for the first time for a step that it will share.
  struct Joining {
    std::uint32_t run = none;
    std::uint64_t serial = 0;
    std::uint32_t step = 0;
  };
  std::vector<Joining> joining_;
  std::vector<std::uint32_t> enough_;
  std::vector<data::Value> registers_, result_values_;
  std::vector<std::uint32_t> of_step_, elements_;
  /// The first event of a run that this event made match, and the run.
  struct MatchedFirst {
    std::uint64_t position = 0, root = 0, serial = 0;
  };
  std::vector<MatchedFirst> matched_firsts_;
  std::uint64_t skip_from_ = 0;  // runs that began before this position go: after a match, where it skips to a step
};

}  // namespace varpulis::pattern
