#include "sema/check_silence.h"

#include <algorithm>

#include "catalog/pattern_forms.h"

namespace varpulis::sema {

using catalog::PatternPart;
using catalog::PatternStep;

namespace {

constexpr std::string_view first_event_unknown = "E235";

}  // namespace

void check_silence(Analysis& analysis, const catalog::PatternDescription& pattern, const PatternPart& alternative, std::uint32_t silence, SourceSpan at) {
  std::vector<std::uint32_t> first;
  (void)for_each_first_step(pattern, alternative, [&](std::uint32_t step) { first.push_back(step); });
  if (first.empty()) return;  // diagnosed
  const catalog::StepCondition& condition = pattern.steps[silence].condition;
  if (first.size() > 1 && (!condition.equalities.empty() || condition.residual)) {
    analysis
        .error(first_event_unknown, at,
               "this NOT condition refers to a specific step, but a different step can start the match")
        .help = "remove the comparison, use `.partition_by(key)`, or start the pattern with a required step";
    return;
  }
  const PatternStep& step = pattern.steps[first.front()];
  if (first.size() == 1 && !step.repeats()) return;
  const auto compares = [](const PatternStep& each) { return each.condition.to_previous != nullptr; };
  const auto takes_events = [](const PatternStep& each) { return !catalog::is_silence(each); };
  const bool has_one_run = std::ranges::count_if(pattern.steps, takes_events) == 1 || pattern.policy == catalog::RunPolicy::next_single || std::ranges::any_of(pattern.steps, compares);
  if (!has_one_run && pattern.selection == catalog::MatchSelection::next) return;
  Diagnostic& found = analysis.error(code::pattern_operator_conflict, at,
                                     fmt::format("cannot check for an absence before the first `{}`: a later "
                                                 "event can replace it as the start of the match",
                                                 step.type));
  found.help = fmt::format("start with a single-event step: `-> {0} as first -> all {0} as more`", step.type);
}

}  // namespace varpulis::sema
