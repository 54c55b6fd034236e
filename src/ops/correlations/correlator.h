#pragma once
#include "catalog/budget_account.h"
#include "catalog/timed_operator.h"
#include "ops/correlations/input_clock.h"
#include "ops/correlations/observations.h"
#include "ops/correlations/results.h"
#include "ops/correlations/timeline_table.h"

namespace varpulis::ops::correlations {

/// Lower versions are those of the operators that it replaces (earlier_state.h).
inline constexpr std::uint32_t correlator_state_version = 4;

/// The state of `.correlate`. With a clock, the rows after a jump in time wait until the jump is confirmed or refuted.
/// All levels of a chain do so at the same event, and therefore see delayed results and events in time order.
class Correlator final : public catalog::TimedOperator {
 public:
  Correlator(Settings settings, RootNumbers roots)
      : settings_(std::move(settings)), table_(settings_), results_(settings_, roots) {}

  void begin_batch(const data::Rows& rows, catalog::OperatorContext& context) override;
  void take_rows(std::uint32_t begin, std::uint32_t end, catalog::OperatorContext& context) override;
  void take_deadline(const catalog::Firing& firing, catalog::OperatorContext& context) override;
  void end_batch(const data::Rows& rows, catalog::OperatorContext& context, catalog::Emitter& out) override;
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
  using Context = catalog::OperatorContext;

  void wake(const catalog::Firing& firing, Context& context);
  void arrive(const Observations& input, const data::Rows& rows, std::size_t i, Context& context);
  void release(std::int64_t until, bool releases_all, Context& context);
  void take(const Observation& row, Context& context);
  std::optional<Stamp> store(Timeline& timeline, const Observation& row);
  void test_affected(Timeline& timeline, Stamp inserted, Context& context);
  void test(Timeline& timeline, Stamp last, bool may_explain, Context& context);
  [[nodiscard]] bool continues_burst(const Timeline& timeline, std::int64_t time) const;
  void decide(std::int64_t elapsed, std::int64_t time, Context& context);
  void limit_memory(Context& context);
  [[nodiscard]] Result<void> inherit(state::SnapshotReader& from);
  [[nodiscard]] std::int64_t reached() const { return std::max(clock_.now(), clock_.latest()); }

  Settings settings_;
  TimelineTable table_;
  Results results_;
  catalog::BudgetAccount account_;
  InputClock clock_;
  std::deque<Observation> held_;  // in order of arrival
  // Stream time only measures idle periods.
  std::int64_t stream_time_ = INT64_MIN, idle_since_ = INT64_MIN;
  // Of the current batch.
  const data::Rows* rows_ = nullptr;
  std::optional<Observations> input_;
  // Of the current position.
  std::vector<Observation> arrived_, ready_;
  std::optional<std::int64_t> tick_;
  std::vector<Stamp> affected_;
};

}  // namespace varpulis::ops::correlations
