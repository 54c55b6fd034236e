#include "sema/check_skip.h"

#include <algorithm>

#include "base/name.h"
#include "catalog/pattern_forms.h"
#include "catalog/skip_to_step.h"
#include "sema/check_pattern.h"

namespace varpulis::sema {
namespace {

using catalog::AfterMatch;
using catalog::PatternDescription;
using catalog::PatternPart;
using catalog::PatternStep;

/// Whether the one run of a partition slides, and so counts as one begun at each of its elements (docs/reference/semantics.md#sliding-runs).
bool may_slide(const PatternDescription& pattern, const PatternPart& sequence) {
  const bool is_group =
      pattern.mode == catalog::EmissionMode::longest || pattern.mode == catalog::EmissionMode::subsets;
  const auto is_at_end = [&](const PatternPart::Gap& gap) { return catalog::is_absence(sequence, gap); };
  return pattern.steps[sequence.steps.front()].repeats() && std::ranges::none_of(sequence.gaps, is_at_end) &&
         !(is_group && pattern.steps[sequence.steps.back()].repeats());
}

/// Why a match of one alternative finds nothing to drop; empty where it may.
std::string_view why_nothing_to_drop(const PatternDescription& pattern, const PatternPart& part) {
  constexpr std::string_view one_at_a_time = "`.stnm()` allows only one partial match at a time";
  const bool is_single = pattern.policy == catalog::RunPolicy::next_single;
  if (part.kind != PatternPart::Kind::sequence) return is_single ? one_at_a_time : "";
  const PatternStep& first = pattern.steps[part.steps.front()];
  const PatternStep& last = pattern.steps[part.steps.back()];
  const auto compares = [&](std::uint32_t step) { return pattern.steps[step].condition.to_previous != nullptr; };
  const bool slides = may_slide(pattern, part);
  const bool ends_with_match =
      last.min == last.max && (part.steps.size() == 1 || pattern.mode != catalog::EmissionMode::each);
  if (is_single && (!slides || ends_with_match)) return one_at_a_time;
  if (part.steps.size() == 1 && first.repeats()) {
    // What began at later elements matters where a full run goes on with it, or a condition reads what was taken.
    const bool has_later_runs = slides && (first.max != PatternStep::unlimited || !first.condition.slots_read.empty() ||
                                           pattern.shares_positions);
    const std::optional<catalog::SkipToStep> to = catalog::skip_to_step(pattern.after_match);
    if (to && !to->last) return "no other partial match can start before the first event of a match";
    return has_later_runs ? "" : "a pattern with a single repeated step has only one partial match at a time";
  }
  if (part.steps.size() == 1 && part.gaps.empty()) return "each match completes on its first event";
  // `past_last` also keeps the last event of a match from beginning the next one.
  const bool may_begin_next =
      pattern.after_match == AfterMatch::past_last &&
      (first.min == 0 || pattern.shares_positions || std::ranges::any_of(part.steps, [&](std::uint32_t step) {
         return step != part.steps.front() && pattern.steps[step].type == first.type;
       }));
  const bool has_one_run = std::ranges::any_of(part.steps, compares) &&
                           pattern.mode != catalog::EmissionMode::subsets &&
                           pattern.policy != catalog::RunPolicy::next_overlapping;
  return has_one_run && !first.repeats() && !may_begin_next
             ? "a step compares consecutive events, so there is only one partial match at a time"
             : "";
}

/// For `all T as t .where(c)`: how to begin anew each time that c holds. Empty for other streams.
std::string how_to_begin_anew(const BoundStream& bound) {
  const PatternDescription& pattern = *bound.pattern;
  const PatternStep& only = pattern.steps.front();
  if (pattern.steps.size() != 1 || only.min != 1 || only.max != PatternStep::unlimited || only.alias.empty()) return {};
  if (!only.condition.text.empty() || bound.operators.size() < 2 || !bound.operators[1].spec->condition()) return {};
  return fmt::format(
      "`.where` only filters results; to restart the match when the condition becomes true, add its negation to the "
      "step:\n"
      "all {0} where not ({1}) as {2} .each() .where({1})",
      written_name(only.type), bound.operators[1].spec->condition()->text(), written_name(only.alias));
}

}  // namespace

void check_skip(Analysis& analysis, const vpl::StreamDeclaration& stream, const BoundStream& bound) {
  const vpl::Call* const asked = last_call(stream, "skip");
  if (asked == nullptr || !bound.pattern) return;
  const PatternDescription& pattern = *bound.pattern;
  // With trends and selections it is an error.
  if (pattern.after_match == AfterMatch::none || pattern.trends || pattern.selection != catalog::MatchSelection::next)
    return;
  const auto has_nothing = [&](const PatternPart& part) { return !why_nothing_to_drop(pattern, part).empty(); };
  std::string_view why;
  std::string help = how_to_begin_anew(bound);
  if (std::ranges::all_of(pattern.alternatives, has_nothing)) {
    why = why_nothing_to_drop(pattern, pattern.alternatives.front());
    if (help.empty() && pattern.steps.size() == 1 && pattern.steps.front().repeats()) {
      help =
          "remove `.skip`; to restart after n events, write `T{n} .skip(past_last)`; to restart on a condition, see "
          "`varpulis explain W220`";
    }
  } else if (pattern.after_match == AfterMatch::to_next && !pattern.shares_positions) {
    why = "each event starts at most one match, so no two matches share their first event";
    help = "remove `.skip`, or write `.skip(past_last)` for non-overlapping matches";
  } else {
    return;
  }
  analysis.warning(code::skip_without_effect, asked->at, fmt::format("`.skip` has no effect: {}", why)).help =
      help.empty() ? "remove `.skip`" : std::move(help);
}

}  // namespace varpulis::sema
