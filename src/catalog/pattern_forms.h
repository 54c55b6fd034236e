#pragma once
// Forms of a pattern that its description says with what other forms have.
#include <algorithm>

#include "catalog/pattern.h"

namespace varpulis::catalog {

/// `NOT A within d` before the first event of an alternative: a step that takes none. It stands before the first step and is in no part;
/// PatternStep::within is the time in which no such event may have come.
[[nodiscard]] inline bool is_silence(const PatternStep& step) { return step.max == 0; }

/// In ns; 0: the pattern has no silence.
[[nodiscard]] inline std::uint64_t longest_silence(const PatternDescription& pattern) {
  std::uint64_t longest = 0;
  for (const PatternStep& step : pattern.steps)
    longest = std::max(longest, is_silence(step) ? step.within.value_or(0) : 0);
  return longest;
}

[[nodiscard]] inline bool has_negation(const PatternDescription& pattern) {
  return !pattern.negations.empty() || std::ranges::any_of(pattern.steps, is_silence);
}

/// `A -> (B AND C)`: a conjunction whose parts come one after the other. It has a gap between each two of them, with a negation or none; what must
/// stay away behind the last part is in `absent`.
[[nodiscard]] inline bool is_succession(const PatternPart& part) { return part.kind == PatternPart::Kind::conjunction && !part.gaps.empty(); }
inline constexpr std::uint32_t no_negation = 0xffffffff;

/// Whether a negation of a sequence has to stay away until the time is over.
[[nodiscard]] inline bool is_absence(const PatternPart& part, const PatternPart::Gap& gap) {
  return part.kind == PatternPart::Kind::sequence && gap.after + 1 >= part.steps.size();
}

[[nodiscard]] inline bool has_absence(const PatternDescription& pattern) {
  return std::ranges::any_of(pattern.alternatives, [](const PatternPart& part) {
    return !part.absent.empty() ||
           std::ranges::any_of(part.gaps, [&](const PatternPart::Gap& gap) { return is_absence(part, gap); });
  });
}

/// The step that may take the first event of a part, or the lowest one of several. 0 for a part without steps, which is diagnosed.
[[nodiscard]] inline std::uint32_t first_step(const PatternPart& part) {
  if (!part.steps.empty()) return part.steps.front();
  return part.parts.empty() ? 0 : first_step(part.parts.front());
}

/// Calls use(step) for the steps that may take the first event of a part. Whether no event has to come for it.
template <typename Use>
bool for_each_first_step(const PatternDescription& pattern, const PatternPart& part, Use use) {
  for (const std::uint32_t step : part.steps) {
    use(step);
    if (pattern.steps[step].min > 0) return false;
  }
  for (const PatternPart& each : part.parts) {
    const bool is_passable = for_each_first_step(pattern, each, use);
    if (is_succession(part) && !is_passable) return false;
  }
  return part.kind == PatternPart::Kind::sequence;
}

/// Calls use(step) for each silence before an alternative.
template <typename Use>
void for_each_silence(const PatternDescription& pattern, const PatternPart& alternative, Use use) {
  for (std::uint32_t step = first_step(alternative); step-- > 0 && is_silence(pattern.steps[step]);) use(step);
}

}  // namespace varpulis::catalog
