#include "sema/check_selection.h"

#include <algorithm>
#include <optional>
#include <set>

namespace varpulis::sema {

using catalog::PatternDescription;
using catalog::PatternPart;
using catalog::PatternStep;
using catalog::StepCondition;

namespace {

bool has_one_key(const PatternDescription& pattern, const PatternPart& sequence) {
  const PatternStep& first = pattern.steps[sequence.steps.front()];
  if (first.repeats() || first.min == 0 || !first.condition.equalities.empty()) return false;
  std::optional<std::uint32_t> key;
  for (const std::uint32_t number : sequence.steps) {
    if (number == sequence.steps.front()) continue;
    const PatternStep& step = pattern.steps[number];
    if (step.min == 0 || step.condition.equalities.size() != 1) return false;
    const StepCondition::Equality& equality = step.condition.equalities.front();
    const catalog::CapturedField& field = pattern.slots[equality.slot];
    if (field.step != sequence.steps.front() || key.value_or(equality.slot) != equality.slot) return false;
    key = equality.slot;
    // Events of one type have their key in one place.
    for (const std::uint32_t other : sequence.steps) {
      if (other == number || pattern.steps[other].type != step.type) continue;
      const std::string& text = other == sequence.steps.front() ? field.field : pattern.steps[other].condition.equalities.front().candidate->text();
      if (text != equality.candidate->text()) return false;
    }
  }
  return true;
}

}  // namespace

void check_selection(Analysis& analysis, PatternDescription& pattern, SourceSpan asked_at) {
  if (pattern.selection == catalog::MatchSelection::next) return;
  pattern.mode = catalog::EmissionMode::unset;  // implied, or diagnosed
  const bool is_unordered =
      std::ranges::any_of(pattern.alternatives, [](const PatternPart& part) { return part.kind != PatternPart::Kind::sequence; });
  if (!is_unordered) return;
  pattern.selection = catalog::MatchSelection::next;
  analysis
      .error(code::pattern_operator_conflict, asked_at,
             "`.selection` requires ordered steps, but this pattern contains AND")
      .help = "list each order as an alternative: `SEQ(A, B) OR SEQ(B, A)`";
}

void check_compared_selection(Analysis& analysis, const PatternDescription& pattern, SourceSpan asked_at, const std::vector<SourceSpan>& steps_at) {
  const bool is_max = pattern.selection == catalog::MatchSelection::max;
  if (!is_max && pattern.selection != catalog::MatchSelection::last) return;
  const std::string_view strategy = is_max ? "max" : "last";
  const auto refuse = [&](SourceSpan at, std::string_view why) {
    Diagnostic& found = analysis.error(code::pattern_operator_conflict, at, fmt::format("`.selection({})` {}", strategy, why));
    found.labels.push_back({.at = asked_at, .message = "selection specified here"});
    found.help = "use `.selection(any)` and filter its matches in a stream that reads this one";
  };
  if (!pattern.negations.empty()) {
    refuse(pattern.at, "does not support patterns with NOT");
    return;
  }
  // Where every step takes one event, nothing can be added to a match; else an event that several steps could take might be.
  const bool may_grow = std::ranges::any_of(pattern.steps, [](const PatternStep& step) { return step.repeats() || step.min == 0; });
  std::set<std::string> types;
  for (std::size_t number = 0; number < pattern.steps.size(); ++number) {
    const PatternStep& step = pattern.steps[number];
    const SourceSpan at = steps_at[number];
    if (step.condition.residual || step.condition.to_previous || step.within) {
      refuse(at,
             "supports only single-event conditions and one key shared by all steps, but this step is compared with "
             "another step");
      return;
    }
    if (is_max && may_grow && !types.insert(step.type).second) {
      refuse(at, fmt::format("requires distinct event types if a step is repeated or optional, but `{}` appears twice",
                             step.type));
      return;
    }
  }
  const bool has_keys = std::ranges::any_of(pattern.steps, [](const PatternStep& step) { return !step.condition.equalities.empty(); });
  if (has_keys && (pattern.partition != nullptr || !std::ranges::all_of(pattern.alternatives, [&](const PatternPart& part) { return has_one_key(pattern, part); }))) {
    refuse(pattern.at,
           "does not support these keys: all steps must share one key, either a partition key or one equality per "
           "later step with the same field "
           "of the first step (no optional steps)");
  }
}

}  // namespace varpulis::sema
