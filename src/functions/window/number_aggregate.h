#pragma once
#include <vector>

#include "catalog/windowed_aggregate.h"

namespace varpulis::functions {

/// The rows of a window, as far as its aggregate knows them. One that wants to see evicted rows, or whose windows never slide, tells of
/// numbers alone; the latter need not tell how many.
struct HeldRows {
  std::uint64_t to_last_number = 0;  // the oldest rows, up to the newest that is a number
  std::uint64_t behind = 0;          // the rest
};

/// An aggregate over windows that takes ints and floats and passes over everything else. WindowedQuantities adds the other kinds.
class NumberAggregate : public catalog::WindowedAggregate {
 public:
  /// By slot.
  [[nodiscard]] virtual std::vector<HeldRows> held() const = 0;
  /// The numbers are nanoseconds, whose sum may exceed an int: every result is to be a float.
  virtual void round_results() {}
};

}  // namespace varpulis::functions
