#pragma once
// A NOT and most time limits leave no trace but what does not happen. They count as reached where the program does
// something else without them, which one more run shows.
#include <vector>

#include "coverage/coverage.h"

namespace varpulis::coverage {

/// A step, a negation or a time limit in the syntax tree.
struct Part {
  Point point;
  vpl::ExpressionPtr* value = nullptr;  // the filter, or the duration
  bool bounds_pattern = false;          // `.within`
  const vpl::Step* step = nullptr;
};

/// In the order of the text. The source of a stream is its first step, with or without a pattern.
[[nodiscard]] std::vector<Part> parts_of(vpl::Statement& statement, const catalog::Catalog& catalog);

/// No event fits the step or negation from now on, or the time never runs out.
void switch_off(vpl::Program& program, const Point& point, const catalog::Catalog& catalog);

/// `A -> B where p .not(B where p)` becomes `A -> NOT B where p`. It means that only as long as both conditions are
/// written alike, which probes and trials would end.
void spell_out_absence(vpl::Program& program);

}  // namespace varpulis::coverage
