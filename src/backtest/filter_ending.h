#pragma once
// `.where(...) .emit(...)` for all variants at once. Conditions are taken apart at `and` and `or`; each part is
// evaluated once for each variant of its own parameters, and a combination costs some operations on bits.
#include "backtest/ending.h"
#include "backtest/time_limits.h"

namespace varpulis::backtest {

/// Turns the `or`s of filters into `and`s, so that the analysis takes them apart too: for Setting::conjuncts.
void expose_alternatives(vpl::Program& program);

/// Whether the operator is a filter that an ending can take.
[[nodiscard]] bool is_plain_filter(const Setting& setting, const plan::Stage& stage, std::size_t op);
/// Whether it is an `.emit` that keeps nothing and gives the same keys in all variants.
[[nodiscard]] bool is_plain_emit(const Setting& setting, const plan::Stage& stage, std::size_t op);

struct FilterEndingPlace {
  const plan::Stage& stage;  // of the first combination
  std::size_t first = 0;     // plain filters from here on ...
  std::size_t emit = 0;      // ... up to this plain `.emit`
  Mask heads = 0;            // what the operators before them depend on
  TimeLimits limits;         // of the pattern before them, which the ending applies
  const RaiseTimes& times;   // outlives the ending
};
/// Null: the conditions cannot be taken apart.
[[nodiscard]] Result<std::unique_ptr<Ending>> make_filter_ending(const Setting& setting,
                                                                 const FilterEndingPlace& place);

}  // namespace varpulis::backtest
