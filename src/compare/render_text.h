#pragma once
#include <string>

#include "compare/comparison.h"
#include "report/match_timeline.h"

namespace varpulis::compare {

/// `+ 2026-03-02T09:00:00Z  Hot  celsius: 88`, with `-` for one that is lost and `~` for one that has changed. One line
/// without its end, safe for a terminal.
[[nodiscard]] std::string alert_line(const Differing& alert);

/// For people: the changes with what each has done, the first `listed_max` alerts of each fate, and a line of sums.
[[nodiscard]] std::string render_text(const Comparison& comparison, std::size_t listed_max,
                                      const report::TimelineStyle& style);

}  // namespace varpulis::compare
