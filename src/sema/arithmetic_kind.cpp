#include "sema/arithmetic_kind.h"

namespace varpulis::sema {

StaticKind arithmetic_kind(vpl::BinaryOperator op, StaticKind a, StaticKind b, bool& fits) {
  using enum StaticKind;
  fits = true;
  if (a == unknown || b == unknown) return unknown;
  if (is_number(a) && is_number(b)) {
    if (a == integer && b == integer) return integer;
    return a == number || b == number ? number : real;
  }
  switch (op) {
    case vpl::BinaryOperator::add:
      if (a == text && (b == text || is_number(b) || b == duration)) return text;
      if ((is_number(a) || a == duration) && b == text) return text;
      if ((a == timestamp && may_be_duration(b)) || (may_be_duration(a) && b == timestamp)) return timestamp;
      if (may_be_duration(a) && may_be_duration(b)) return duration;
      break;
    case vpl::BinaryOperator::subtract:
      if (a == timestamp && b == timestamp) return duration;
      if (a == timestamp && may_be_duration(b)) return timestamp;
      if (may_be_duration(a) && may_be_duration(b)) return duration;
      break;
    case vpl::BinaryOperator::multiply:
      if ((a == duration && is_number(b)) || (is_number(a) && b == duration)) return duration;
      break;
    case vpl::BinaryOperator::divide:
      if (a == duration && b == integer) return duration;
      if (may_be_duration(a) && may_be_duration(b)) return real;
      break;
    case vpl::BinaryOperator::remainder:
      if (may_be_duration(a) && may_be_duration(b)) return duration;
      break;
    default: break;
  }
  fits = false;
  return unknown;
}

}  // namespace varpulis::sema
