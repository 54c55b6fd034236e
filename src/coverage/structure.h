#pragma once
// Points of sources, steps, operators and the time limits of patterns: what a Trace tells of them.
#include "coverage/coverage.h"
#include "coverage/trace.h"

namespace varpulis::coverage {

/// Steps, negations and time limits to whose streams events came.
struct ActiveParts {
  std::set<Point> all;
  std::set<Point> undecided;  // a Trace cannot tell whether they were reached: they are for a trial (trial.h)
};

/// Adds the points, with places as the compilation counts them.
[[nodiscard]] ActiveParts add_structure(engine::Compilation& compilation, const Trace& trace,
                                        const catalog::Catalog& catalog, Points& points);

}  // namespace varpulis::coverage
