#pragma once
#include <vector>

#include "catalog/table.h"
#include "plan/plan.h"

namespace varpulis::runtime {

class StageRunner;
class Timeline;

/// The tables of a shard as one stage sees them. Tells where its rows are in the order of the input, from their keys.
class StageTables final : public catalog::TableAccess {
 public:
  /// `runners` by plan::Plan::tables; null where a table has no stage. They and `stage` outlive this.
  StageTables(const plan::Stage& stage, std::vector<StageRunner*> runners, std::int64_t idle_timeout);

  /// Before each call of an operator. `timeline`: null unless the `deadline` keys of rows are its moments.
  void enter(std::size_t op, const data::Epoch& epoch, const Timeline* timeline) {
    op_ = op;
    epoch_ = &epoch;
    timeline_ = timeline;
  }

  [[nodiscard]] const table::Table& table_at(std::size_t table) const override;
  [[nodiscard]] table::Point point_of(const data::Rows& rows, std::size_t i) const override;
  [[nodiscard]] table::Reading reading_of(std::size_t table, const data::Rows& rows, std::size_t i) const override;

 private:
  /// None: the row belongs to an event, or there is no timeline.
  [[nodiscard]] std::optional<std::uint32_t> moment_of(const data::Rows& rows, std::size_t i) const;
  [[nodiscard]] table::Point point_of_cause(const data::Rows& rows, std::size_t i) const;
  /// When the row's deadline was due, if changes after that have to be hidden from it.
  [[nodiscard]] std::optional<table::Instant> overdue_since(std::size_t table, const data::Rows& rows,
                                                            std::size_t i) const;

  const plan::Stage& stage_;
  std::vector<StageRunner*> runners_;
  std::int64_t idle_timeout_;
  std::size_t first_holder_ = 0;  // the first operator that holds rows for another purpose than to sort them
  std::size_t op_ = 0;
  const data::Epoch* epoch_ = nullptr;
  const Timeline* timeline_ = nullptr;
};

/// Requires plan::Stage::is_table.
[[nodiscard]] table::Table& table_of(StageRunner& runner);

}  // namespace varpulis::runtime
