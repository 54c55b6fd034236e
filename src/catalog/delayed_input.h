#pragma once
#include <span>

#include "catalog/operator.h"

namespace varpulis::catalog {

/// Implemented by specs whose operators drop rows as late. Stream time resumes as soon as a window or timeout has
/// emitted a row, so it is already past that row when the row reaches the next operator.
class DropsLateRows {
 public:
  /// The same operator, for which a row is late only if its result has been emitted.
  [[nodiscard]] virtual OperatorSpecPtr with_delayed_input() const = 0;

 protected:
  ~DropsLateRows() = default;
};

inline void mark_delayed_input(std::span<BoundOperator> operators) {
  for (BoundOperator& each : operators) {
    if (const auto* spec = dynamic_cast<const DropsLateRows*>(each.spec.get())) each.spec = spec->with_delayed_input();
  }
}

}  // namespace varpulis::catalog
