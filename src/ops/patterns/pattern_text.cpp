#include "ops/patterns/pattern_text.h"

#include <array>

#include "catalog/operator.h"
#include "catalog/pattern_forms.h"
#include "catalog/skip_to_step.h"
#include "data/duration_text.h"

namespace varpulis::ops {

using namespace catalog;

namespace {

/// What a text tells: the pattern, or only what its unfinished matches are made of, whatever conditions they met.
enum class Tells : std::uint8_t { everything, structure };

std::string step_text(const PatternStep& step, Tells tells) {
  std::string text = step.type;
  if (step.min == 1 && step.max == PatternStep::unlimited) {
    text += '+';
  } else if (step.min == 0 && step.max == PatternStep::unlimited) {
    text += '*';
  } else if (step.min == 0 && step.max == 1) {
    text += '?';
  } else if (step.max == PatternStep::unlimited) {
    text += fmt::format("{{{},}}", step.min);
  } else if (step.max > 1) {
    text += fmt::format("{{{},{}}}", step.min, step.max);
  }
  if (tells == Tells::everything && !step.condition.text.empty()) text += fmt::format(" where {}", step.condition.text);
  if (!step.alias.empty()) text += fmt::format(" as {}", step.alias);
  if (tells == Tells::everything && step.within) text += fmt::format(" within {}", data::described_duration(*step.within));
  return text;
}

std::string silence_text(const PatternStep& step, Tells tells) {
  const std::string condition = step.condition.text.empty() || tells == Tells::structure ? std::string() : " where " + step.condition.text;
  return fmt::format("NOT {}{} within {}", step.type, condition, data::described_duration(step.within.value_or(0)));
}

std::string negation_text(const PatternNegation& negation, Tells tells) {
  std::string text = "NOT " + negation.type;
  if (tells == Tells::everything && !negation.condition.text.empty()) text += " where " + negation.condition.text;
  return text;
}

std::string part_text(const PatternDescription& pattern, const PatternPart& part, Tells tells);

/// Parts one after the other.
std::string succession_text(const PatternDescription& pattern, const PatternPart& part, Tells tells) {
  std::string text;
  for (std::uint32_t place = 0; place < part.parts.size(); ++place) {
    if (place > 0) text += " -> ";
    const std::string own = part_text(pattern, part.parts[place], tells);
    text += part.parts[place].kind == PatternPart::Kind::sequence ? own : fmt::format("({})", own);
    for (const PatternPart::Gap& gap : part.gaps) {
      if (gap.after == place && gap.negation != no_negation) text += " -> " + negation_text(pattern.negations[gap.negation], tells);
    }
  }
  for (const std::uint32_t negation : part.absent) text += " -> " + negation_text(pattern.negations[negation], tells);
  return text;
}

std::string part_text(const PatternDescription& pattern, const PatternPart& part, Tells tells) {
  std::string text;
  if (is_succession(part)) return succession_text(pattern, part, tells);
  if (part.kind == PatternPart::Kind::sequence) {
    for (std::uint32_t place = 0; place < part.steps.size(); ++place) {
      if (place > 0) text += " -> ";
      text += step_text(pattern.steps[part.steps[place]], tells);
      for (const PatternPart::Gap& gap : part.gaps) {
        if (gap.after == place) text += " -> " + negation_text(pattern.negations[gap.negation], tells);
      }
    }
    return text;
  }
  for (const PatternPart& each : part.parts) {
    if (!text.empty()) text += part.kind == PatternPart::Kind::conjunction ? " AND " : " OR ";
    const std::string own = part_text(pattern, each, tells);
    text += each.kind == PatternPart::Kind::sequence && each.steps.size() == 1 ? own : fmt::format("({})", own);
  }
  for (const std::uint32_t negation : part.absent) text += " AND " + negation_text(pattern.negations[negation], tells);
  return text;
}

std::string settings_text(const PatternDescription& pattern, Tells tells) {
  std::string text;
  // Partial matches store a computed limit, so only a pattern that has one can take them over.
  if (pattern.computed_limit)
    text += fmt::format(" .within({})",
                        tells == Tells::everything ? pattern.computed_limit->expression->text() : "computed");
  if (tells == Tells::everything && pattern.within.value_or(UINT64_MAX) != UINT64_MAX)
    text += fmt::format(" .within({})", data::described_duration(*pattern.within));
  for (const std::uint32_t negation : pattern.cancels) text += fmt::format(" .not({})", negation_text(pattern.negations[negation], tells).substr(4));
  if (pattern.partition) text += fmt::format(" .partition_by({})", pattern.partition->text());
  constexpr std::array modes{"", " .each()", " .longest()", " .subsets()"};
  constexpr std::array policies{"", " .strict()", " .stnm()", " .stam()"};
  text += modes[static_cast<std::size_t>(pattern.mode)];
  text += policies[static_cast<std::size_t>(pattern.policy)];
  constexpr std::array selections{"", " .selection(any)", " .selection(last)", " .selection(max)"};
  text += selections[static_cast<std::size_t>(pattern.selection)];
  if (pattern.after_match == AfterMatch::past_last) text += " .skip(past_last)";
  if (pattern.after_match == AfterMatch::to_next) text += " .skip(to_next)";
  if (const std::optional<SkipToStep> to = skip_to_step(pattern.after_match)) {
    const PatternStep& step = pattern.steps[to->step];
    text += fmt::format(" .skip({}({}))", to->last ? "to_last" : "to_first", step.alias.empty() ? step.type : step.alias);
  }
  if (tells == Tells::structure) return text;
  if (pattern.on_timeout) text += " ." + pattern.on_timeout->describe();
  if (pattern.forecast) text += " ." + pattern.forecast->text;
  return text;
}

std::string text_of(const PatternDescription& pattern, Tells tells) {
  std::string text;
  for (const PatternPart& alternative : pattern.alternatives) {
    if (!text.empty()) text += " OR ";
    std::string before;
    for_each_silence(pattern, alternative, [&](std::uint32_t step) { before.insert(0, silence_text(pattern.steps[step], tells) + " -> "); });
    const bool is_all = !before.empty() && alternative.kind == PatternPart::Kind::conjunction && !is_succession(alternative);
    text += before + fmt::format(fmt::runtime(is_all ? "({})" : "{}"), part_text(pattern, alternative, tells));
  }
  return text + settings_text(pattern, tells);
}

}  // namespace

std::string pattern_text(const PatternDescription& pattern) { return text_of(pattern, Tells::everything); }

std::string pattern_structure(const PatternDescription& pattern) { return text_of(pattern, Tells::structure); }

}  // namespace varpulis::ops
