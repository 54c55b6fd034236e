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
  StageTables(const plan::Stage& stage, std::vector<StageRunner*> runners)
      : stage_(stage), runners_(std::move(runners)) {}

  /// Before each call of an operator. `timeline`: null unless the `deadline` keys of rows are its moments.
  void enter(const data::Epoch& epoch, const Timeline* timeline) {
    epoch_ = &epoch;
    timeline_ = timeline;
  }

  [[nodiscard]] const table::Table& table_at(std::size_t table) const override;
  [[nodiscard]] table::Point point_of(const data::Rows& rows, std::size_t i) const override;
  [[nodiscard]] table::Reading reading_of(std::size_t table, const data::Rows& rows, std::size_t i) const override;

 private:
  /// None: the row belongs to an event, or there is no timeline.
  [[nodiscard]] std::optional<std::uint32_t> moment_of(const data::Rows& rows, std::size_t i) const;

  const plan::Stage& stage_;
  std::vector<StageRunner*> runners_;
  const data::Epoch* epoch_ = nullptr;
  const Timeline* timeline_ = nullptr;
};

/// Requires plan::Stage::is_table.
[[nodiscard]] table::Table& table_of(StageRunner& runner);

}  // namespace varpulis::runtime
