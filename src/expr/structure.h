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
  bool sees_null = false;                      // a call that has a value even if an operand has none
  std::vector<std::string> event_fields = {};  // of `a.b` where `a` is the event: the fields that it may mean
  ExpressionPtr read_as_time = nullptr;        // of an opaque conversion to a time: its operand

  [[nodiscard]] bool is(BinaryOperator other) const { return form == Form::binary && op == other; }
};

[[nodiscard]] Structure structure_of(const ExpressionPtr& expression);

}  // namespace varpulis::expr
