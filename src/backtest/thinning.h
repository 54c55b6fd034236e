#pragma once
// Spares the operators of a variant what cannot change its alerts.
#include "backtest/ending.h"

namespace varpulis::backtest {

/// Whether the stage begins with a pattern over raw events to which an event that fits none of its steps is nothing.
[[nodiscard]] bool ignores_unfit_events(const plan::Stage& stage);
/// The rows that may fit a step or a negation of that pattern.
[[nodiscard]] data::Rows fitting_rows(const plan::Plan& plan, std::uint32_t rank, const data::Rows& rows,
                                      const data::Epoch& epoch);

/// The steps of stream time that an operator has to see where only the times and fields of its results matter, not
/// their positions: the last one before each row, and the last of all.
class SparseSteps {
 public:
  /// `steps` stay until the next call.
  void begin(catalog::TimeSteps steps, std::uint32_t positions);
  /// Valid until the next call.
  [[nodiscard]] catalog::TimeSteps of(const data::Rows& rows);

 private:
  catalog::TimeSteps all_;
  std::vector<std::uint32_t> count_up_to_;  // by position, of the steps at or before it
  std::vector<catalog::TimeStep> chosen_;
};

/// The rows of one type.
[[nodiscard]] data::Bitmap of_type(const data::Rows& rows, std::string_view type);
/// Whether the part of a condition that looks at one event alone can be evaluated outside its pattern.
[[nodiscard]] bool stands_alone(const catalog::StepCondition& condition);

}  // namespace varpulis::backtest
