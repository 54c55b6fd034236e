#pragma once
#include <memory>

#include "catalog/budget_account.h"
#include "catalog/timed_operator.h"
#include "ops/joins/asof_rows.h"
#include "ops/joins/join_input.h"
#include "ops/joins/join_results.h"
#include "ops/rows/budget_warning.h"
#include "ops/rows/derived_rows.h"
#include "ops/rows/saturated_time.h"

namespace varpulis::ops {

/// `asof_join`: a left row waits until stream time has passed it, and then joins with the latest right row at or before
/// its time. The state is sorted by time, so `.watermark` needs no reordering before this operator.
class AsofOperator final : public catalog::TimedOperator {
 public:
  AsofOperator(std::shared_ptr<const JoinPlan> plan, RootNumbers roots, std::shared_ptr<const std::string> type);

  /// A row with the same timestamp may still arrive at `time`.
  [[nodiscard]] static EventTime deadline_of(std::int64_t time) { return {later_by(time, 1)}; }

  void begin_batch(const data::Rows& rows, catalog::OperatorContext& context) override;
  void take_rows(std::uint32_t begin, std::uint32_t end, catalog::OperatorContext& context) override;
  void take_deadline(const catalog::Firing& firing, catalog::OperatorContext& context) override;
  void end_batch(const data::Rows& rows, catalog::OperatorContext& context, catalog::Emitter& out) override;
  [[nodiscard]] EventTime deadline_lower_bound() override;
  void advance(catalog::TimeSteps steps, const data::Rows& rows, catalog::OperatorContext& context,
               catalog::Emitter& out) override;
  [[nodiscard]] std::optional<catalog::Deadline> next_deadline() override;
  [[nodiscard]] EventTime output_time_lower_bound() override;
  void finish(catalog::OperatorContext& context, catalog::Emitter& out) override;

  void add_accounts(std::vector<catalog::BudgetAccount*>& to) override { to.push_back(&account_); }
  [[nodiscard]] catalog::StateUsage usage() const override;
  void save(state::SnapshotWriter& to) const override;
  Result<void> load(state::SnapshotReader& from) override;

 private:
  /// The order key and flags of a result.
  struct Stamp {
    std::uint32_t position = 0;
    std::int64_t deadline = 0;
    std::uint32_t list = 0;
    std::uint8_t flags = 0;
  };

  [[nodiscard]] std::span<const JoinArrival> copy_arrivals(const data::Rows& rows, catalog::OperatorContext& context);
  void take(std::span<const JoinArrival> arrivals, std::size_t i, const data::Rows& rows,
            catalog::OperatorContext& context);
  void store(const JoinArrival& arrival, const data::Rows& rows, catalog::OperatorContext& context);
  void report_disorder(const JoinArrival& arrival, const data::Rows& rows, catalog::OperatorContext& context);
  [[nodiscard]] bool exceeds_limit(const JoinArrival& arrival, std::uint64_t rows_of_key, std::uint32_t position,
                                   const catalog::OperatorContext& context);
  void report_limit(const JoinArrival& arrival, const data::Rows& rows, catalog::OperatorContext& context);
  void expire(std::int64_t arrival_time);

  [[nodiscard]] bool is_due() const;
  void join_first(const catalog::Firing& firing, catalog::OperatorContext& context);
  void add_result(const AsofRows::Row& row, const Stamp& stamp);
  void emit(const catalog::OperatorContext& context, catalog::Emitter& out);

  std::shared_ptr<const JoinPlan> plan_;
  RootNumbers roots_;
  std::shared_ptr<const std::string> type_;
  data::KeyTable keys_;
  std::vector<KeptRows> fields_;  // by source
  AsofRows stored_;
  catalog::BudgetAccount account_;  // has the size at the last row of a busy key
  BudgetWarning budget_warning_{account_, join_exceeds_budget};
  JoinInput input_;
  JoinResults results_;
  data::Keys result_keys_;
  // Of the current batch.
  const data::Rows* batch_ = nullptr;
  std::span<const JoinArrival> arrivals_;
  std::size_t next_arrival_ = 0;
  std::int64_t time_ = EventTime::min().ns;  // stream time
  bool is_inferred_ = false;                 // of the last time step
  bool has_warned_of_order_ = false;
};

}  // namespace varpulis::ops
