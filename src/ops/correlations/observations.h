#pragma once
#include "ops/correlations/settings.h"

namespace varpulis::ops::correlations {

/// The arguments of `.correlate`, evaluated for a batch. The constructor's arguments outlive it.
class Observations {
 public:
  Observations(const Settings& settings, const data::Rows& rows, catalog::OperatorContext& context);

  [[nodiscard]] bool moves_clock(std::size_t i) const { return !clock_ || is_tick(i); }
  /// None: the row only moves the clock, or has no usable value, which is counted.
  [[nodiscard]] std::optional<Observation> read(std::size_t i) const;

 private:
  [[nodiscard]] bool is_tick(std::size_t i) const { return clock_ && clock_->value(i).is_true(); }

  const Settings& settings_;
  const data::Rows& rows_;
  catalog::Effects& effects_;
  data::ColumnPtr clock_, keys_, values_;
  std::vector<const data::Column*> kept_;
};

}  // namespace varpulis::ops::correlations
