#include "sema/check_succession.h"

#include <algorithm>

namespace varpulis::sema {

using catalog::PatternStep;

void check_succession(Analysis& analysis, const catalog::PatternDescription& pattern, std::optional<SourceSpan> mode_at) {
  constexpr std::string_view remedy = "move the AND to a separate stream and use that stream as a step";
  if (mode_at && std::ranges::any_of(pattern.steps, &PatternStep::repeats)) {
    analysis
        .error(code::pattern_operator_conflict, *mode_at,
               "an emission mode for repeated steps requires ordered steps, but this pattern "
               "contains AND")
        .help = remedy;
  }
  const auto compares = [](const PatternStep& step) { return step.condition.to_previous != nullptr; };
  const auto step = std::ranges::find_if(pattern.steps, compares);
  if (step == pattern.steps.end()) return;
  analysis
      .error(code::pattern_operator_conflict, pattern.at,
             fmt::format("comparing consecutive `{}` events requires ordered steps, but this "
                         "pattern contains AND",
                         step->type))
      .help = remedy;
}

}  // namespace varpulis::sema
