#pragma once
#include <deque>
#include <memory>

#include "catalog/shown_state.h"
#include "ops/event_time/key_time.h"
#include "ops/patterns/leading_not.h"
#include "ops/patterns/match_results.h"
#include "ops/patterns/pattern_reporter.h"
#include "pattern/combinations/enumerator.h"
#include "pattern/runs/matcher.h"

namespace varpulis::ops {

/// Matches a pattern: every alternative by a matcher of its own, over the same events.
class MatchOperator : public KeyTimed, public catalog::ShowsState {
 public:
  MatchOperator(std::shared_ptr<const MatchPlan> plan, RootNumbers roots, std::shared_ptr<const std::string> type);

  void begin_batch(const data::Rows& rows, catalog::OperatorContext& context) override;
  void take_rows(std::uint32_t begin, std::uint32_t end, catalog::OperatorContext& context) override;
  void take_deadline(const catalog::Firing& firing, catalog::OperatorContext& context) override;
  void end_batch(const data::Rows& rows, catalog::OperatorContext& context, catalog::Emitter& out) override;
  void advance(catalog::TimeSteps steps, const data::Rows& rows, catalog::OperatorContext& context,
               catalog::Emitter& out) override;
  [[nodiscard]] std::optional<catalog::Deadline> next_deadline() override;
  [[nodiscard]] EventTime deadline_lower_bound() override { return {quiet_until_}; }
  [[nodiscard]] EventTime output_time_lower_bound() override;
  void finish(catalog::OperatorContext& context, catalog::Emitter& out) override;

  // keyed_matching.cpp
  void reach_floor(const catalog::TimeStep& step, catalog::OperatorContext& context) override;
  void take_keyed(std::uint32_t row, EventTime key_time, catalog::OperatorContext& context) override;
  void reach_key(const KeyStep& step, catalog::OperatorContext& context) override;
  void drop_fired_deadlines() override;
  void take_foreign_row(const data::Rows& row, catalog::OperatorContext& context, catalog::Emitter& out) override;

  // shown_matches.cpp
  void show_state(catalog::StateViewer& viewer, catalog::OperatorContext& context) override;

  [[nodiscard]] catalog::StateUsage usage() const override;
  void save(state::SnapshotWriter& to) const override;
  Result<void> load(state::SnapshotReader& from) override;
  /// What release 0.1 saved.
  [[nodiscard]] Result<void> load_v1(state::SnapshotReader& from);

 protected:
  // What another operator makes of the same runs.
  virtual void find_partitions(const data::Rows& rows);
  virtual void take_row(std::uint32_t event);
  /// The results on their way out; `rows` are those of the epoch.
  [[nodiscard]] virtual data::Rows finished(data::Rows results, const data::Rows&) { return results; }
  [[nodiscard]] const MatchPlan& plan() const { return *plan_; }
  [[nodiscard]] MatchEvents& events() { return events_; }
  [[nodiscard]] std::deque<pattern::Matcher>& matchers() { return matchers_; }
  [[nodiscard]] const std::deque<pattern::Matcher>& matchers() const { return matchers_; }
  /// Matches go there from now on, not to the results.
  void divert_matches(pattern::Matches& to) { matches_ = &to; }
  /// take_row() is called for every row.
  void take_rows_itself() { takes_rows_itself_ = true; }
  /// An open run is a result that a row of the epoch makes.
  void show(std::uint32_t run, std::uint32_t event);

 private:
  static constexpr std::uint32_t prefetch_group = 32;  // events
  /// An expiry and whose it is.
  struct Due {
    std::size_t matching = 0;
    pattern::Matching::Expiry expiry;
  };
  [[nodiscard]] std::optional<Due> next_due();
  /// Without a `deadline` key in `cause`, the results get the time of the expiry.
  void expire(const Due& due, const MatchCause& cause);
  void take_steps(catalog::TimeSteps steps, const data::Rows& rows, catalog::OperatorContext& context);
  [[nodiscard]] bool is_quiet(catalog::TimeSteps steps, const data::Rows& rows) const;
  void take_quiet_rows(catalog::TimeSteps steps, const data::Rows& rows, const catalog::OperatorContext& context);
  [[nodiscard]] bool take_triples(catalog::TimeSteps steps, const data::Rows& rows);
  void advance_with_foreign_rows(catalog::TimeSteps steps, const data::Rows& rows, catalog::OperatorContext& context,
                                 catalog::Emitter& out);
  /// Fires the deadlines before `time` of one key. `partition_of(m)` is its partition in matcher m, or none.
  template <typename PartitionOf>
  void expire_key(PartitionOf partition_of, EventTime time, MatchCause cause);
  void find_partitions_of_openers(const data::Rows& rows);
  void evict(std::uint32_t event);
  /// Prefetches the runs for the group of events that starts here. Changes Events::partitions.
  void prefetch(std::uint32_t event);
  /// Lets an observer of this stream see what becomes of its runs.
  void begin_watch(const data::Rows& rows, catalog::OperatorContext& context);
  /// Of that, what stream time has reached.
  [[nodiscard]] std::optional<Due> reached_due(bool end_of_input);
  /// All runs whose deadlines stream time has reached.
  void expire_due(bool end_of_input, const MatchCause& cause);
  /// A row that is ahead of the frontier must not see the runs that its own timestamp has ended.
  void expire_before(std::uint32_t event);
  void report(const data::Rows& rows, catalog::OperatorContext& context);
  [[nodiscard]] data::Map describe_run(pattern::Matcher& matcher, std::uint32_t run) const;

  std::shared_ptr<const MatchPlan> plan_;
  RootNumbers roots_;
  std::shared_ptr<const std::string> type_;
  MatchEvents events_;
  MatchResults results_;
  pattern::Matches* matches_ = &results_;
  std::deque<pattern::Matcher> matchers_;        // of skip-till-next
  std::deque<pattern::Enumerator> enumerators_;  // of `.selection`
  std::vector<pattern::Matching*> matchings_;    // by alternative
  std::deque<LeadingNot> silences_;                 // what must not have come before the first event
  data::Buffer<std::uint64_t> items_;            // of the epoch's events, as silences leave them
  std::unique_ptr<catalog::Operator> timeouts_;  // what runs that time out go through; null: nothing
  std::int64_t time_ = EventTime::min().ns;  // stream time
  std::int64_t quiet_until_ = EventTime::max().ns;  // nothing expires before this
  bool takes_rows_itself_ = false;
  bool emits_at_deadlines_ = false;          // it has absences or timeouts
  bool inferred_ = false;                    // it has gone on while its input was idle
  bool adds_every_key_ = true;               // of the current batch, even those that no run can have
  std::uint64_t state_max_ = UINT64_MAX;
  std::uint64_t evicted_ = 0;        // in this epoch, the first after which event
  std::uint32_t evicted_at_ = 0;
  std::uint32_t list_ = 0;                   // causes so far in this epoch
  std::vector<data::Buffer<std::uint32_t>> partitions_;  // by matching, of the epoch's events
  std::unique_ptr<PatternReporter> watch_;               // null: no observer
};

}  // namespace varpulis::ops
