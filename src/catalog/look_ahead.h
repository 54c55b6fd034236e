#pragma once
// An operator can often avoid work if it knows what the next operators do with its rows.
#include <span>

#include "catalog/operator.h"

namespace varpulis::catalog {

/// A second base class for an OperatorSpec.
class LooksAhead {
 public:
  /// `operators` are this one and the rest of its stream. It may replace their specs by others that have the same
  /// state and, together, the same results. Without `fast_paths`, it does only what also affects counters or limits.
  virtual void look_ahead(std::span<BoundOperator> operators, const Globals& globals, bool fast_paths) const = 0;

 protected:
  ~LooksAhead() = default;
};

/// Lets each operator of a stream do so.
inline void look_ahead(std::span<BoundOperator> operators, const Globals& globals, bool fast_paths) {
  for (std::size_t i = 0; i < operators.size(); ++i) {
    const OperatorSpecPtr spec = operators[i].spec;  // outlives its replacement
    if (const auto* const own = dynamic_cast<const LooksAhead*>(spec.get()))
      own->look_ahead(operators.subspan(i), globals, fast_paths);
  }
}

}  // namespace varpulis::catalog
