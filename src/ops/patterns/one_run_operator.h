#pragma once
#include "ops/patterns/epoch_match_operator.h"
#include "pattern/chain/one_run_matcher.h"

namespace varpulis::ops {

/// Matches a pattern of which a partition has one run at a time (MatchPlan::has_one_run).
class OneRunOperator final : public EpochMatchOperator {
 public:
  OneRunOperator(std::shared_ptr<const MatchPlan> plan, RootNumbers roots, std::shared_ptr<const std::string> type);

  /// Rows of one type: then stream time need not be found at each of them.
  [[nodiscard]] bool accepts_unmerged_inputs(std::span<const catalog::RowsOfType> by_type) override;
  void process_by_type(std::span<const catalog::RowsOfType> by_type, catalog::OperatorContext& context, catalog::Emitter& out) override;

 private:
  void process_at(const data::Rows& rows, std::span<std::int64_t> now, EventTime last,
                  catalog::OperatorContext& context, catalog::Emitter& out) override;
  void begin(const data::Rows& rows, catalog::OperatorContext& context);
  /// Takes the events one by one; `now`: stream time at each.
  void take_each(std::span<const std::int64_t> now);
  void add_matches(MatchResults& results) override;
  void save_events(EventsWriter& to) const override;

  pattern::OneRunMatcher matcher_;
  // Of the epoch.
  data::Buffer<std::int64_t> match_times_;
};

}  // namespace varpulis::ops
