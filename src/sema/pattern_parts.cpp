#include "sema/pattern_parts.h"

#include "catalog/pattern_forms.h"
#include "sema/constant_value.h"
#include "sema/step_condition.h"

namespace varpulis::sema {

using catalog::is_absence;
using catalog::PatternPart;
using catalog::PatternStep;

namespace {

void set_count(const vpl::Step& from, PatternStep& to) {
  switch (from.mark) {
    case vpl::StepMark::one: break;
    case vpl::StepMark::all:
    case vpl::StepMark::plus: to.max = PatternStep::unlimited; break;
    case vpl::StepMark::star: to.min = 0; to.max = PatternStep::unlimited; break;
    case vpl::StepMark::optional: to.min = 0; break;
    case vpl::StepMark::counted: to.min = from.count_min; to.max = from.count_max; break;
  }
  if (from.mark == vpl::StepMark::one && monotony(from) != nullptr) to.max = PatternStep::unlimited;
}

/// The AND of `NOT A within d -> (B AND C)`, which is the whole pattern; null: it is something else.
const vpl::Pattern* conjunction_behind_not(const vpl::Pattern& pattern) {
  const auto* sequence = std::get_if<vpl::PatternSequence>(&pattern.node);
  if (sequence == nullptr || sequence->items.size() < 2 || !std::holds_alternative<vpl::PatternAnd>(sequence->items.back().node)) return nullptr;
  const auto is_not = [](const vpl::Pattern& item) {
    const auto* step = std::get_if<vpl::Step>(&item.node);
    return step != nullptr && step->negated;
  };
  return std::all_of(sequence->items.begin(), sequence->items.end() - 1, is_not) ? &sequence->items.back() : nullptr;
}

template <typename Node>
void flatten(const vpl::Pattern& pattern, std::vector<const vpl::Pattern*>& to) {
  const auto* node = std::get_if<Node>(&pattern.node);
  if (node == nullptr) {
    to.push_back(&pattern);
    return;
  }
  for (const vpl::Pattern& operand : node->operands) flatten<Node>(operand, to);
}

}  // namespace

const vpl::Expression* bound_before(const vpl::Step& step) {
  const bool has_bound = step.negated && step.suffixes.size() == 1 && step.suffixes[0].name.text == "within" && step.suffixes[0].arguments.size() == 1;
  return has_bound ? step.suffixes[0].arguments[0].value.get() : nullptr;
}

void PatternParts::add(const vpl::Pattern& pattern) {
  std::vector<const vpl::Pattern*> alternatives;
  flatten<vpl::PatternOr>(pattern, alternatives);
  for (const vpl::Pattern* each : alternatives) pattern_.alternatives.push_back(part(*each, false));
}

/// `inner`: inside a conjunction.
PatternPart PatternParts::part(const vpl::Pattern& pattern, bool inner) {
  if (std::holds_alternative<vpl::PatternAnd>(pattern.node)) return conjunction(pattern, inner);
  PatternPart result;
  if (const auto* any = std::get_if<vpl::PatternOr>(&pattern.node)) {
    result.kind = PatternPart::Kind::alternatives;
    for (const vpl::Pattern& operand : any->operands) result.parts.push_back(part(operand, true));
    return result;
  }
  if (const vpl::Pattern* whole = inner ? nullptr : conjunction_behind_not(pattern)) {
    for (const vpl::Pattern& item : std::get<vpl::PatternSequence>(pattern.node).items) {
      if (&item != whole) add_silence(std::get<vpl::Step>(item.node));
    }
    return conjunction(*whole, false);
  }
  add_sequence(pattern, result, inner);
  close(result);
  is_sound_ = is_sound_ && (!result.steps.empty() || !result.parts.empty());
  const auto* sequence = std::get_if<vpl::PatternSequence>(&pattern.node);
  const bool ends_with_not = !result.steps.empty() && !result.gaps.empty() && is_absence(result, result.gaps.back());
  if (sequence != nullptr && sequence->items.empty()) {
    analysis_.error(code::pattern_structure, pattern.at, "this sequence has no steps").help =
        "list the events in order: `SEQ(A, B)`";
  } else if (inner && ends_with_not) {
    refuse_inner_not(pattern.at);
  }
  return result;
}

PatternPart PatternParts::conjunction(const vpl::Pattern& pattern, bool inner) {
  PatternPart result{.kind = PatternPart::Kind::conjunction};
  std::vector<const vpl::Pattern*> operands;
  flatten<vpl::PatternAnd>(pattern, operands);
  for (const vpl::Pattern* operand : operands) {
    const auto* step = std::get_if<vpl::Step>(&operand->node);
    if (step != nullptr && step->negated) {
      result.absent.push_back(add_negation(*step));
      if (inner) refuse_inner_not(step->at);
      else refuse_within(*step);
    } else {
      result.parts.push_back(part(*operand, true));
    }
  }
  if (result.parts.empty()) {
    is_sound_ = false;
    analysis_.error(code::negation_without_bound, pattern.at, "a pattern that contains only NOT steps can never match")
        .help = "add an event that must occur";
  }
  return result;
}

void PatternParts::refuse_inner_not(SourceSpan at) {
  is_sound_ = false;
  analysis_
      .error(code::negation_without_bound, at,
             "a NOT that lasts until the pattern timeout is not allowed in a subpattern")
      .help = "move the NOT to the top level, as in `A AND B AND NOT C`, or move the subpattern to a separate stream";
}

void PatternParts::add_sequence(const vpl::Pattern& pattern, PatternPart& to, bool inner) {
  if (const auto* step = std::get_if<vpl::Step>(&pattern.node)) {
    if (inner && bound_before(*step) != nullptr) {
      is_sound_ = false;
      analysis_.error(code::pattern_structure, step->at, "a leading `NOT ... within` is not allowed in a subpattern")
          .help = "move the subpattern to a separate stream and use that stream as a step";
      return;
    }
    add(*step, to);
  } else if (const auto* sequence = std::get_if<vpl::PatternSequence>(&pattern.node)) {
    for (const vpl::Pattern& item : sequence->items) add_sequence(item, to, inner);
  } else if (std::holds_alternative<vpl::PatternAnd>(pattern.node) && !inner) {
    add_conjunction(pattern, to);
  } else {
    is_sound_ = false;
    const bool is_and = std::holds_alternative<vpl::PatternAnd>(pattern.node);
    analysis_
        .error(code::pattern_structure, pattern.at,
               is_and ? "a sequence inside AND cannot contain another AND"
                      : "a sequence cannot contain alternatives, only steps and AND")
        .help = "move the subpattern to a separate stream and use that stream as a step";
  }
}

/// The gaps behind the last part, which has none yet if it is a sequence: there they stand behind its last step.
void PatternParts::move_last_gaps(PatternPart& succession) {
  PatternPart& last = succession.parts.back();
  const auto place = static_cast<std::uint32_t>(succession.parts.size()) - 1;
  for (const PatternPart::Gap& gap : last.gaps) {
    if (is_absence(last, gap)) succession.gaps.push_back({.after = place, .negation = gap.negation});
  }
  std::erase_if(last.gaps, [&](const PatternPart::Gap& gap) { return is_absence(last, gap); });
}

/// `A -> (B AND C)`: the sequence becomes parts one after the other.
void PatternParts::add_conjunction(const vpl::Pattern& pattern, PatternPart& to) {
  if (to.kind == PatternPart::Kind::sequence) {
    PatternPart before = std::exchange(to, PatternPart{.kind = PatternPart::Kind::conjunction});
    if (!before.steps.empty()) to.parts.push_back(std::move(before));
  }
  if (!to.parts.empty()) {
    move_last_gaps(to);
    to.gaps.push_back({.after = static_cast<std::uint32_t>(to.parts.size()) - 1, .negation = catalog::no_negation});
  }
  to.parts.push_back(conjunction(pattern, true));
}

void PatternParts::close(PatternPart& part) {
  if (part.kind != PatternPart::Kind::conjunction || part.parts.empty()) return;
  move_last_gaps(part);
  const auto last = static_cast<std::uint32_t>(part.parts.size()) - 1;
  for (const PatternPart::Gap& gap : part.gaps) {
    if (gap.after == last) part.absent.push_back(gap.negation);
  }
  std::erase_if(part.gaps, [&](const PatternPart::Gap& gap) { return gap.after == last; });
}

void PatternParts::add(const vpl::Pattern& group, PatternPart& to, bool is_last) {
  const bool is_whole = is_last && to.steps.empty() && to.parts.empty() && std::holds_alternative<vpl::PatternAnd>(group.node);
  if (is_whole) to = conjunction(group, false);  // `NOT A within d -> (B AND C)`
  else add_sequence(group, to, false);
}

/// `NOT A within d` before the first event.
void PatternParts::add_silence(const vpl::Step& step) {
  const auto number = static_cast<std::uint32_t>(pattern_.steps.size());
  items.push_back({.step = &step, .number = number, .leads = true});
  if (step.alias) absent.push_back(step.alias->text);
  PatternStep& silence = pattern_.steps.emplace_back();
  silence.type = step.type.text;
  silence.min = silence.max = 0;
  if (const vpl::Expression* bound = bound_before(step)) silence.within = constant_duration(analysis_, *bound, "`within`");
}

void PatternParts::add(const vpl::Step& step, PatternPart& to) {
  if (to.kind == PatternPart::Kind::conjunction) {
    const bool behind_conjunction = to.parts.back().kind != PatternPart::Kind::sequence;
    const auto place = static_cast<std::uint32_t>(to.parts.size()) - 1;
    if (step.negated && behind_conjunction) {
      refuse_within(step);
      to.gaps.push_back({.after = place, .negation = add_negation(step)});
      return;
    }
    if (behind_conjunction) {
      to.gaps.push_back({.after = place, .negation = catalog::no_negation});
      to.parts.emplace_back();
    }
    add(step, to.parts.back());
    return;
  }
  if (step.negated) {
    if (to.steps.empty()) {
      add_silence(step);
      return;
    }
    refuse_within(step);
    const std::uint32_t number = add_negation(step);
    to.gaps.push_back({.after = static_cast<std::uint32_t>(to.steps.size()) - 1, .negation = number});
    return;
  }
  if (step.mark == vpl::StepMark::counted && step.count_max == 0) {
    analysis_
        .error(code::pattern_structure, step.mark_at,
               fmt::format("step `{}` cannot have a repetition count of zero", step.type.text))
        .help = fmt::format("write `NOT {}` if the event must not occur, or remove the step", step.type.text);
  }
  PatternStep bound;
  bound.type = step.type.text;
  if (step.alias) bound.alias = step.alias->text;
  if (monotony(step) != nullptr && bound.alias.empty()) bound.alias = bound.type;
  set_count(step, bound);
  for (const vpl::Call& suffix : step.suffixes) {
    if (suffix.name.text == "within") bound.within = bound_of(suffix);
  }
  to.steps.push_back(static_cast<std::uint32_t>(pattern_.steps.size()));
  items.push_back({.step = &step, .number = to.steps.back()});
  pattern_.steps.push_back(std::move(bound));
}

/// `-> NOT A within d` behind an event.
void PatternParts::refuse_within(const vpl::Step& step) {
  const vpl::Expression* bound = bound_before(step);
  if (bound == nullptr) return;
  is_sound_ = false;
  analysis_
      .error(code::pattern_structure, bound->at, "`NOT ... within` is not allowed after the first event of a pattern")
      .help =
      "set a timeout for the whole pattern: `.within(...)` after the steps of a stream, or `within ...` after a named "
      "pattern";
}

std::uint32_t PatternParts::add_negation(const vpl::Step& step) {
  PatternStep counted;
  set_count(step, counted);
  if (counted.min != 1) {
    analysis_
        .error(code::pattern_structure, step.mark_at,
               fmt::format("negated step `NOT {}` cannot have a quantifier", step.type.text))
        .help = "remove either `NOT` or the quantifier";
  }
  const auto number = static_cast<std::uint32_t>(pattern_.negations.size());
  items.push_back({.step = &step, .negated = true, .number = number});
  if (step.alias) absent.push_back(step.alias->text);
  pattern_.negations.push_back({.type = step.type.text, .alias = step.alias ? step.alias->text : std::string(), .condition = {}});
  return number;
}

/// Of a `.within(d)` on a step of `sequence(...)`.
std::optional<std::uint64_t> PatternParts::bound_of(const vpl::Call& suffix) {
  if (suffix.arguments.size() == 1 && suffix.arguments[0].value && !suffix.arguments[0].name) {
    return constant_duration(analysis_, *suffix.arguments[0].value, "`within`");
  }
  analysis_
      .error(code::operator_argument, suffix.at,
             fmt::format("`.within` on a step takes one duration, found {} arguments", suffix.arguments.size()))
      .help = "specify the maximum time since the previous step: `.within(...)`";
  return std::nullopt;
}

}  // namespace varpulis::sema
