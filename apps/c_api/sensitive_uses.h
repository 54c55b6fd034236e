#pragma once
#include <set>

#include "vpl/ast.h"

namespace varpulis::c_api {

/// An operation that ignores what a column may declare: the order of its categories, or its time zone.
struct SensitiveUse {
  std::string operation;
  std::string field;           // of the input; empty: the event time
  std::int64_t period_ns = 0;  // zone offsets that are multiples of it do not matter; 0: the operation orders values
  friend auto operator<=>(const SensitiveUse&, const SensitiveUse&) = default;
};

/// Follows fields through renaming, earlier streams and the parameters of functions. It may miss uses, so it suits
/// only warnings. Requires a program without errors.
[[nodiscard]] std::set<SensitiveUse> sensitive_uses(const vpl::Program& program);

}  // namespace varpulis::c_api
