#pragma once
#include <memory>

#include "ops/patterns/match_events.h"
#include "ops/patterns/match_results.h"
#include "ops/patterns/stored_events.h"
#include "ops/rows/row_time_operator.h"
#include "pattern/epoch_matching.h"

namespace varpulis::ops {

/// What operators share that match a pattern an epoch at a time, with the results of a MatchOperator: everything but how events come in.
class EpochMatchOperator : public RowTimeOperator {
 public:
  [[nodiscard]] std::optional<catalog::Deadline> next_deadline() override;
  void finish(catalog::OperatorContext& context, catalog::Emitter& out) override;

  [[nodiscard]] catalog::StateUsage usage() const override;
  void save(state::SnapshotWriter& to) const override;
  Result<void> load(state::SnapshotReader& from) override;

 protected:
  /// `matching` lives as long as this.
  EpochMatchOperator(std::shared_ptr<const MatchPlan> plan, RootNumbers roots, std::shared_ptr<const std::string> type, pattern::EpochMatching& matching);
  [[nodiscard]] const std::shared_ptr<const MatchPlan>& plan() const { return plan_; }
  [[nodiscard]] MatchEvents& events() { return events_; }
  [[nodiscard]] const MatchEvents& events() const { return events_; }

  void begin(const catalog::OperatorContext& context) { state_max_ = context.evaluation.state_max; }
  [[nodiscard]] bool is_limited() const { return state_max_ != UINT64_MAX; }
  /// Gives the oldest runs up until the rest may stay.
  void evict(std::uint32_t event);
  /// Reports the events that open a run whose deadline has passed already. `items` is by row, as is the stream time
  /// `now`.
  void report_overdue(const data::Rows& rows, const std::uint64_t* items, const std::int64_t* now,
                      const catalog::OperatorContext& context) const;
  /// Passes the matches on and lets go of the epoch, whose events have the positions of `rows`.
  void end(const data::Rows& rows, catalog::OperatorContext& context, catalog::Emitter& out);
  /// Gives the epoch's matches to the results, if there are any.
  virtual void add_matches(MatchResults& results) = 0;
  /// What runs hold, in the order in which the matching saves it.
  virtual void save_events(EventsWriter& to) const = 0;

  std::int64_t time_ = EventTime::min().ns;  // stream time
  RootNumbers roots_;

 private:
  std::shared_ptr<const MatchPlan> plan_;
  std::shared_ptr<const std::string> type_;
  MatchEvents events_;
  MatchResults results_;
  pattern::EpochMatching& matching_;
  std::uint64_t state_max_ = UINT64_MAX;
  std::uint64_t evicted_ = 0;                // in this epoch, the first after which event
  std::uint32_t evicted_at_ = 0;
};

}  // namespace varpulis::ops
