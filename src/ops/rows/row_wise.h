#pragma once
#include "catalog/operator.h"

namespace varpulis::ops {

/// A second base class for the spec of an operator that keeps nothing and makes at most one row of each row, whatever
/// other rows there are.
class RowWise {
 public:
  [[nodiscard]] virtual std::vector<catalog::ExpressionPtr> expressions() const = 0;
  /// The same operator, whose results also have this column of its input. Null: they have it already.
  [[nodiscard]] virtual catalog::OperatorSpecPtr passing(std::string_view column) const = 0;

 protected:
  ~RowWise() = default;
};

}  // namespace varpulis::ops
