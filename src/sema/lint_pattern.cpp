#include "sema/lint_pattern.h"

#include <algorithm>

#include "catalog/equalities.h"
#include "catalog/pattern_forms.h"
#include "sema/check_pattern.h"

namespace varpulis::sema {
namespace {

using catalog::EmissionMode;
using catalog::is_absence;
using catalog::MatchSelection;
using catalog::PatternDescription;
using catalog::PatternPart;
using catalog::PatternStep;
using catalog::RunPolicy;
using catalog::StepCondition;

/// A repetition with more events has too many choices of them to list.
constexpr std::uint32_t listed_events_max = 16;

/// Whether the event that must stay away belongs to those that came. A single `<` or `>` compares with them and leaves open whose event it is.
bool is_tied(const StepCondition& condition) {
  return !condition.equalities.empty() || (condition.residual && !condition.comparison);
}

class PatternLint {
 public:
  PatternLint(Analysis& analysis, const PatternInText& text)
      : analysis_(analysis), text_(text), pattern_(text.pattern) {}

  void run() {
    for (std::size_t step = 0; step < pattern_.steps.size(); ++step) {
      lint_claims(analysis_, text_.claims.steps[step],
                  fmt::format("no `{}` event can match", pattern_.steps[step].type));
    }
    for (std::size_t negation = 0; negation < pattern_.negations.size(); ++negation) {
      lint_claims(analysis_, text_.claims.negations[negation],
                  fmt::format("no `{}` event can trigger the negation", pattern_.negations[negation].type));
    }
    for (const PatternPart& part : pattern_.alternatives) lint_part(part);
    if (last("trend_aggregate") != nullptr) return;  // trends are counted, not kept or listed
    lint_bound();
    lint_combinations();
    lint_overlap();
    if (analysis_.options.purpose == Purpose::check) lint_scans();
  }

 private:
  [[nodiscard]] const vpl::Call* last(std::string_view setting) const {
    return text_.stream == nullptr ? nullptr : last_call(*text_.stream, setting);
  }

  void lint_part(const PatternPart& part) {
    for (std::size_t place = 1; place < part.steps.size(); ++place) lint_order(part, place);
    for (const PatternPart::Gap& gap : part.gaps) {
      if (is_absence(part, gap)) lint_absence(gap.negation);
    }
    if (!part.parts.empty())
      std::ranges::for_each(part.absent, [this](std::uint32_t negation) { lint_absence(negation); });
    for (const PatternPart& each : part.parts) lint_part(each);
  }

  // ---- Steps that never follow ----

  /// Negations are looked at first. They bar runs, so that one has to be open when the step's event comes.
  void lint_order(const PatternPart& sequence, std::size_t place) {
    const auto is_certain = [&](std::uint32_t step) { return pattern_.steps[step].min > 0; };
    if (std::none_of(sequence.steps.begin(), sequence.steps.begin() + static_cast<std::ptrdiff_t>(place), is_certain))
      return;
    const std::uint32_t step = sequence.steps[place];
    for (const PatternPart::Gap& gap : sequence.gaps) {
      if (gap.after + 1 == place && lint_order(step, gap.negation)) return;
    }
    for (const std::uint32_t negation : pattern_.cancels) {
      if (lint_order(step, negation)) return;
    }
  }

  bool lint_order(std::uint32_t step, std::uint32_t negation) {
    const std::string& type = pattern_.steps[step].type;
    const Claims& claims = text_.claims.steps[step];
    const bool is_barred =
        pattern_.negations[negation].type == type && follows(text_.claims.negations[negation], claims);
    if (!is_barred || contradiction(claims).claim != nullptr) return false;
    Diagnostic& found = analysis_.warning(
        code::step_never_follows, text_.steps_at[step],
        fmt::format("this step is unreachable: a negation excludes every `{}` event that could match it", type));
    found.labels.push_back({.at = text_.negations_at[negation], .message = "excluded by this negation"});
    found.help = "narrow the negation with `where`, or remove it";
    return true;
  }

  // ---- Absence ----

  void lint_absence(std::uint32_t negation) {
    if (!pattern_.within || pattern_.partition || is_tied(pattern_.negations[negation].condition)) return;
    analysis_
        .warning(code::absence_without_partition, text_.negations_at[negation],
                 fmt::format("the absence of `{}` is checked across all keys: an event with any key cancels the match",
                             pattern_.negations[negation].type))
        .help = "add `.partition_by(key)`, or `partition by key`, to check each key separately";
  }

  // ---- What is kept ----

  void lint_bound() {
    if (text_.says_within ||
        std::ranges::none_of(pattern_.alternatives, [this](const PatternPart& part) { return waits_for_ever(part); }))
      return;
    const bool bounds_steps =
        std::ranges::any_of(pattern_.steps, [](const PatternStep& step) { return step.within && !catalog::is_silence(step); });
    analysis_
        .warning(code::pattern_without_within, pattern_.at,
                 bounds_steps ? "this pattern has only per-step timeouts: partial matches are retained indefinitely"
                              : "this pattern has no timeout: partial matches are retained indefinitely")
        .help =
        "add `.within(...)`, or `within ...` to a named pattern, with the maximum duration of a match; longer matches "
        "are not detected";
  }

  /// Whether what has begun may wait, or grow, without an end. Absence without a bound is an error of its own.
  [[nodiscard]] bool waits_for_ever(const PatternPart& part) const {
    switch (part.kind) {
      case PatternPart::Kind::alternatives:
        return std::ranges::any_of(part.parts, [this](const PatternPart& each) { return waits_for_ever(each); });
      case PatternPart::Kind::conjunction: return part.absent.empty() && pattern_.policy != RunPolicy::strict;
      case PatternPart::Kind::sequence: break;
    }
    if (std::ranges::any_of(part.gaps, [&](const PatternPart::Gap& gap) { return is_absence(part, gap); }))
      return false;
    if (part.steps.size() > 1) return pattern_.policy != RunPolicy::strict;
    if (part.steps.empty()) return false;
    const PatternStep& only = pattern_.steps[part.steps.front()];
    return pattern_.selection == MatchSelection::next ? only.max == PatternStep::unlimited && !is_broken(only)
                                                      : only.repeats();
  }

  /// Whether events end the run of a pattern's only step, which repeats: those that `.not` names, and in some modes those that it does not take.
  [[nodiscard]] bool is_broken(const PatternStep& step) const {
    if (!pattern_.cancels.empty() || step.condition.to_previous) return true;
    const bool ends_when_passed_over = pattern_.mode == EmissionMode::longest ||
                                       pattern_.mode == EmissionMode::subsets || pattern_.policy == RunPolicy::strict ||
                                       pattern_.policy == RunPolicy::next_single;
    return ends_when_passed_over && !step.condition.text.empty();
  }

  void lint_scans() {
    for (const catalog::ScanningItem& item : catalog::scanning_items(pattern_)) {
      const std::string& type =
          item.is_negation ? pattern_.negations[item.number].type : pattern_.steps[item.number].type;
      Diagnostic& note = analysis_.warning(
          code::condition_without_index, (item.is_negation ? text_.negations_at : text_.steps_at)[item.number],
          fmt::format("this condition has no index: each `{}` event is compared with every partial match", type));
      note.severity = Severity::note;
      note.help = "at high event rates, add `.partition_by(key)`, or an equality with a step that takes one event";
    }
  }

  // ---- Settings ----

  void lint_combinations() {
    const vpl::Call* asked = pattern_.selection == MatchSelection::any ? last("selection")
                             : pattern_.mode == EmissionMode::subsets  ? last("subsets")
                                                                       : nullptr;
    if (asked == nullptr) return;
    for (std::size_t number = 0; number < pattern_.steps.size(); ++number) {
      const PatternStep& step = pattern_.steps[number];
      if (step.max <= listed_events_max) continue;
      Diagnostic& found = analysis_.warning(code::combinations_explode, asked->at,
                                            fmt::format("n events of `{}` produce up to 2^n matches", step.type));
      found.labels.push_back({.at = text_.steps_at[number], .message = "can repeat too many times"});
      found.help = fmt::format(
          "limit the repetition (`{}{{1,n}}`, where n is the maximum number of events in a match), or write "
          "`.longest()` instead of `.{}` for one "
          "match with all events",
          step.type, pattern_.selection == MatchSelection::any ? "selection(any)" : "subsets()");
      return;
    }
  }

  void lint_overlap() {
    const vpl::Call* asked = pattern_.policy == RunPolicy::next_overlapping ? last("stam") : nullptr;
    const auto has_one_run = [this](const PatternPart& part) {
      return part.kind == PatternPart::Kind::sequence && part.steps.size() == 1 &&
             pattern_.steps[part.steps.front()].repeats();
    };
    if (asked == nullptr || !std::ranges::all_of(pattern_.alternatives, has_one_run)) return;
    const std::string& type = pattern_.steps.front().type;
    analysis_
        .warning(code::setting_without_pattern, asked->at,
                 "`.stam` has no effect: a pattern with a single repeated step has only one partial match at a time")
        .help = fmt::format(
        "remove `.stam`, or start each match with a separate step: `{0} as first -> all {0} as more`", type);
  }

  Analysis& analysis_;
  const PatternInText& text_;
  const PatternDescription& pattern_;
};

}  // namespace

void lint_pattern(Analysis& analysis, const PatternInText& text) { PatternLint(analysis, text).run(); }

}  // namespace varpulis::sema
