#pragma once
#include "ops/patterns/chain_input.h"
#include "ops/patterns/epoch_match_operator.h"

namespace varpulis::ops {

/// Matches a pattern that is a chain (MatchPlan::is_chain).
class ChainOperator final : public EpochMatchOperator {
 public:
  ChainOperator(std::shared_ptr<const MatchPlan> plan, RootNumbers roots, std::shared_ptr<const std::string> type);

  [[nodiscard]] bool accepts_unmerged_inputs(std::span<const catalog::RowsOfType> by_type) override;
  void process_by_type(std::span<const catalog::RowsOfType> by_type, catalog::OperatorContext& context, catalog::Emitter& out) override;
  /// What release 0.1 saved.
  [[nodiscard]] Result<void> load_v1(state::SnapshotReader& from);

 private:
  void process_at(const data::Rows& rows, std::span<std::int64_t> now, EventTime last,
                  catalog::OperatorContext& context, catalog::Emitter& out) override;
  void begin(std::span<const data::Rows* const> parts, catalog::OperatorContext& context);
  /// Takes the events of the epoch; `now`: stream time at each.
  void take_all(const std::int64_t* now);
  void report_missed_deadlines(const data::Rows& rows, const std::int64_t* now,
                               const catalog::OperatorContext& context) const;
  void end_epoch(catalog::OperatorContext& context, catalog::Emitter& out);
  void add_matches(MatchResults& results) override;
  void save_events(EventsWriter& to) const override;

  ChainInput input_;
  pattern::Chain chain_;
  // Of the epoch.
  data::Buffer<std::int64_t> match_times_;
};

}  // namespace varpulis::ops
