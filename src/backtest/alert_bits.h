#pragma once
// Scores many subsets of the same rows, 64 rows at a time.
#include "backtest/scorer.h"

namespace varpulis::backtest {

/// What each of some rows would be worth as an alert.
class AlertBits {
 public:
  /// Of the rows of a stage; `timelines` as Scorer::timelines() gives them. `scorer` outlives this.
  AlertBits(const Scorer& scorer, const data::Rows& rows, const std::vector<Scorer::Timeline>& timelines,
            const RaiseTimes& times, std::uint32_t stage);

  /// Counts the rows whose bits are set.
  void add(Tally& tally, const data::Bitmap& alerts) const;

 private:
  struct Hit {
    EventTime raised;
    std::uint32_t row = 0;
  };
  const Scorer& scorer_;
  data::Bitmap is_later_, is_hit_;
  std::map<std::uint32_t, std::vector<Hit>> hits_;  // by the incident that they find, each in the order of raising
};

}  // namespace varpulis::backtest
