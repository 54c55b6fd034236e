#pragma once
#include "expr/build.h"

namespace varpulis::expr {

/// The outermost operation of an expression, for analyses in the planner. Constants are opaque.
struct Structure {
  enum class Form : std::uint8_t {
    opaque,
    field,     // depends only on the row's fields
    variable,  // a top-level name, or the event time
    member,    // `a.b`; may cause a catalog::Remark
    call,      // of a pure built-in, or `is null`
    negation,
    binary,
  };
  Form form = Form::opaque;
  std::string name = {};  // equal forms with equal names, operators and operands have equal values
  BinaryOperator op = BinaryOperator::range;
  std::vector<ExpressionPtr> operands = {};

  [[nodiscard]] bool is(BinaryOperator other) const { return form == Form::binary && op == other; }
};

[[nodiscard]] Structure structure_of(const ExpressionPtr& expression);

}  // namespace varpulis::expr
