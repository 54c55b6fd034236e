#include "sema/check_pattern.h"

#include "sema/before_arrow.h"
#include "sema/bind_pattern.h"
#include "sema/bind_time_limit.h"
#include "sema/check_source.h"
#include "sema/constant_value.h"
#include "sema/pattern_parts.h"
#include "sema/remedies.h"
#include "sema/stream_graph.h"

namespace varpulis::sema {

const vpl::Call* last_call(const vpl::StreamDeclaration& stream, std::string_view name) {
  const vpl::Call* found = nullptr;
  for (const vpl::Link& link : stream.links) {
    if (const auto* call = std::get_if<vpl::Call>(&link); call != nullptr && call->name.text == name) found = call;
  }
  return found;
}

namespace {

void check_names(Analysis& analysis, const std::vector<const vpl::Step*>& steps) {
  std::set<std::string, std::less<>> names;
  for (const vpl::Step* step : steps) {
    if (!step->alias || names.insert(step->alias->text).second) continue;
    analysis.error(code::given_twice, step->alias->at, fmt::format("duplicate step alias `{}`", step->alias->text))
        .help = "use a unique alias for each step";
  }
}

std::vector<const vpl::StreamDeclaration*> users_of(const Analysis& analysis, const vpl::PatternDeclaration& pattern) {
  std::vector<const vpl::StreamDeclaration*> users;
  std::ranges::copy_if(
      analysis.declarations.streams_in_order, std::back_inserter(users),
      [&](const vpl::StreamDeclaration* stream) { return pattern_of(analysis.declarations, *stream) == &pattern; });
  return users;
}

/// Steps in the order of the text. What an AND between steps says with NOT is looked at with the AND.
void collect_ordered(const vpl::Pattern& pattern, std::vector<const vpl::Step*>& steps) {
  if (const auto* sequence = std::get_if<vpl::PatternSequence>(&pattern.node)) {
    for (const vpl::Pattern& item : sequence->items) collect_ordered(item, steps);
    return;
  }
  const std::size_t before = steps.size();
  collect_steps(pattern, steps);
  if (!std::holds_alternative<vpl::PatternAnd>(pattern.node)) return;
  std::erase_if(steps, [&, number = std::size_t{0}](const vpl::Step* step) mutable { return number++ >= before && step->negated; });
}

/// Where NOT may stand among steps in order; `is_operand`: of an AND.
void check_negation(Analysis& analysis, const std::vector<const vpl::Step*>& steps, bool has_within, SourceSpan at, bool is_operand) {
  if (steps.empty()) return;
  if (std::ranges::all_of(steps, &vpl::Step::negated)) {
    analysis.error(code::negation_without_bound, at, "a pattern that contains only NOT steps can never match").help =
        "start with an event that must occur, as in `A -> NOT B`, and add `.within(...)`";
    return;
  }
  const auto is_timeless = [](const vpl::Step* step) { return bound_before(*step) == nullptr; };
  const vpl::Step& first = **std::ranges::find_if(steps, is_timeless);
  if (first.negated && is_operand) {
    analysis.error(code::negation_without_bound, first.at, "a subpattern cannot start with NOT").help =
        "start with the event from which the absence is measured";
  } else if (first.negated) {
    const vpl::Step& next = **std::ranges::find_if(steps, [](const vpl::Step* step) { return !step->negated; });
    analysis
        .error(
            code::negation_without_bound, first.at,
            fmt::format("missing duration for `NOT {}` before the first event `{}`", first.type.text, next.type.text))
        .help = fmt::format("specify how long the event must have been absent: `NOT {} within ... -> {}`",
                            first.type.text, next.type.text);
  }
  const vpl::Step& last = *steps.back();
  if (!last.negated || has_within || bound_before(last) != nullptr) return;  // a bound at the wrong place is told there
  analysis
      .error(code::negation_without_bound, last.at,
             fmt::format("cannot detect the absence of `{}` because the pattern has no timeout", last.type.text))
      .help = remedy::absence_bound;
}

/// The same for each sequence of a declared pattern, and `AND NOT`.
void check_negation(Analysis& analysis, const vpl::Pattern& pattern, bool has_within, bool is_operand = false) {
  if (const auto* any = std::get_if<vpl::PatternOr>(&pattern.node)) {
    for (const vpl::Pattern& operand : any->operands) check_negation(analysis, operand, has_within, is_operand);
    return;
  }
  const auto* all = std::get_if<vpl::PatternAnd>(&pattern.node);
  if (all == nullptr) {
    std::vector<const vpl::Step*> steps;
    collect_ordered(pattern, steps);
    check_negation(analysis, steps, has_within, pattern.at, is_operand);
    return;
  }
  for (const vpl::Pattern& operand : all->operands) {
    const auto* step = std::get_if<vpl::Step>(&operand.node);
    if (!std::holds_alternative<vpl::PatternNot>(operand.node) && (step == nullptr || !step->negated)) {
      check_negation(analysis, operand, has_within, true);
    } else if (!has_within && (step == nullptr || bound_before(*step) == nullptr)) {  // a time of its own is refused
      analysis
          .error(code::negation_without_bound, operand.at,
                 "`AND NOT` cannot detect an absence because the pattern has no timeout")
          .help = "add `within ...` to the pattern, with the maximum time to wait for the event";
    }
  }
}

/// `.episode` needs to know whose matches they are, which new events do not tell.
void check_episode(Analysis& analysis, const vpl::StreamDeclaration& stream) {
  static constexpr std::array<std::string_view, 7> makers{"emit", "select", "aggregate", "process", "map", "collect", "window"};
  const vpl::Call* maker = nullptr;
  for (const vpl::Link& link : stream.links) {
    const auto* call = std::get_if<vpl::Call>(&link);
    if (call == nullptr) continue;
    if (maker == nullptr && std::ranges::find(makers, call->name.text) != makers.end()) maker = call;
    if (call->name.text != "episode" || maker == nullptr) continue;
    Diagnostic& found = analysis.error(
        code::pattern_operator_conflict, call->name.at,
        fmt::format("`.episode` requires matches, but `.{}` has already transformed them", maker->name.text));
    found.labels.push_back({.at = maker->name.at, .message = "transforms the matches"});
    found.help = "move `.episode` before that operator";
  }
}

void check_settings(Analysis& analysis, const vpl::StreamDeclaration& stream) {
  const vpl::Call* selection = last_call(stream, "selection");
  const std::string* mode = selection == nullptr || selection->arguments.empty() || !selection->arguments[0].value
                                ? nullptr
                                : bare_name(*selection->arguments[0].value);
  if (mode != nullptr && *mode == "any") {
    for (const std::string_view other : {"each", "longest"}) {
      if (const vpl::Call* call = last_call(stream, other)) {
        Diagnostic& found = analysis.error(code::pattern_operator_conflict, call->at,
                                           fmt::format("`.{}` cannot be combined with `.selection(any)`", other));
        found.labels.push_back({.at = selection->at, .message = "selects every combination of events"});
        found.help = "`.selection(any)` implies `.subsets()`; remove one of the two";
      }
    }
  }
  if (mode != nullptr && (*mode == "last" || *mode == "max")) {
    for (const std::string_view other : {"each", "longest", "subsets"}) {
      if (const vpl::Call* call = last_call(stream, other)) {
        Diagnostic& found = analysis.error(code::pattern_operator_conflict, call->at,
                                           fmt::format("`.{}` cannot be combined with `.selection({})`", other, *mode));
        found.labels.push_back({.at = selection->at, .message = "already determines which events are selected"});
        found.help = "remove one of the two";
      }
    }
  }
  if (selection != nullptr) {
    for (const std::string_view other : {"strict", "stnm", "skip", "on_timeout"}) {
      const vpl::Call* call = last_call(stream, other);
      if (call == nullptr || (other == "on_timeout" && mode != nullptr && *mode == "any")) continue;
      Diagnostic& found = analysis.error(code::pattern_operator_conflict, call->at,
                                         fmt::format("`.{}` cannot be combined with `.selection`", other));
      found.labels.push_back({.at = selection->at,
                              .message = "selects from all combinations of events, without tracking partial matches"});
      found.help = "remove one of the two";
    }
  }
  check_episode(analysis, stream);
  // Operators before the last arrow: settings, filters and observers only.
  std::vector<const vpl::Call*> before;
  bool passed_arrow = false;
  for (const vpl::Link& link : stream.links) {
    if (const auto* call = std::get_if<vpl::Call>(&link)) {
      before.push_back(call);
      continue;
    }
    for (const vpl::Call* call : before) {
      if (place_before_arrow(analysis.catalog, *call) == catalog::BeforeArrow::refused) {
        analysis
            .error(code::between_steps, call->name.at, fmt::format("`.{}` is not allowed before `->`", call->name.text))
            .help = "move the operator to a separate stream and use that stream as a step";
      } else if (passed_arrow && (call->name.text == "where" || call->name.text == "filter")) {
        analysis
            .warning(code::filter_between_steps, call->name.at,
                     fmt::format("this `.{}` filters completed matches, not the events of the preceding step",
                                 call->name.text))
            .help = "write `where` on the step: `-> T where condition as t`";
      }
    }
    before.clear();
    passed_arrow = true;
  }
}

}  // namespace

namespace {

/// Between `NOT A within d` and the first arrow there is no event yet that operators could see.
void check_before_first(Analysis& analysis, const vpl::StreamDeclaration& stream) {
  const auto* event = std::get_if<vpl::EventSource>(&stream.source.node);
  const auto is_step = [](const vpl::Link& link) { return !std::holds_alternative<vpl::Call>(link); };
  if (event == nullptr || bound_before(event->step) == nullptr || std::ranges::none_of(stream.links, is_step)) return;
  for (const vpl::Link& link : stream.links) {
    const auto* call = std::get_if<vpl::Call>(&link);
    if (call == nullptr) return;
    const catalog::OperatorDescriptor* descriptor = analysis.catalog.find_operator(call->name.text);
    if (descriptor == nullptr || descriptor->traits.setting || call->name.text == "partition_by" || call->name.text == "watermark") continue;
    Diagnostic& found =
        analysis.error(code::between_steps, call->at,
                       fmt::format("`.{}` is not allowed before the first event of the pattern", call->name.text));
    found.help = call->name.text == "where" || call->name.text == "filter"
                     ? fmt::format(
                           "put the condition on `{0}` before `within`: `NOT {0} "
                           "where ... within ...`",
                           event->step.type.text)
                     : std::string("move the operator after the last step");
    return;
  }
}

}  // namespace

bool is_pattern_stream(const Declarations& declarations, const vpl::StreamDeclaration& stream) {
  if (std::holds_alternative<vpl::SequenceSource>(stream.source.node) || pattern_of(declarations, stream) != nullptr)
    return true;
  const auto* event = std::get_if<vpl::EventSource>(&stream.source.node);
  if (event == nullptr) return false;
  if (event->step.mark != vpl::StepMark::one || !event->step.suffixes.empty() || event->step.negated) return true;
  return std::ranges::any_of(stream.links, [](const vpl::Link& link) {
    const auto* call = std::get_if<vpl::Call>(&link);
    return call == nullptr || call->name.text == "not";
  });
}

void check_pattern_stream(Analysis& analysis, const vpl::StreamDeclaration& stream) {
  if (pattern_of(analysis.declarations, stream) == nullptr) {
    std::vector<const vpl::Step*> steps;
    if (const auto* sequence = std::get_if<vpl::SequenceSource>(&stream.source.node)) {
      for (const vpl::Step& step : sequence->steps) steps.push_back(&step);
    } else if (const auto* event = std::get_if<vpl::EventSource>(&stream.source.node)) {
      steps.push_back(&event->step);
    }
    std::vector<const vpl::Step*> ordered = steps;
    for (const vpl::Link& link : stream.links) {
      collect_steps(link, steps);
      if (const auto* group = std::get_if<vpl::Pattern>(&link)) collect_ordered(*group, ordered);
      else collect_steps(link, ordered);
    }
    check_names(analysis, steps);
    check_negation(analysis, ordered, last_call(stream, "within") != nullptr, stream.source.at, false);
    check_before_first(analysis, stream);
  }
  check_settings(analysis, stream);
}

void check_pattern_declaration(Analysis& analysis, const vpl::PatternDeclaration& pattern) {
  std::vector<const vpl::Step*> steps;
  collect_steps(pattern.pattern, steps);
  std::vector<Read> reads;
  for (const vpl::Step* step : steps) reads.push_back({.type = step->type.text, .at = step->type.at});
  check_types(analysis, reads);
  check_names(analysis, steps);
  const std::vector<const vpl::StreamDeclaration*> users = users_of(analysis, pattern);
  check_pattern_steps(analysis, pattern, users.empty());
  if (pattern.within && !is_computed_limit(analysis, *pattern.within))
    (void)constant_duration(analysis, *pattern.within, "`within`");
  const auto is_bounded = [](const vpl::StreamDeclaration* stream) { return last_call(*stream, "within") != nullptr; };
  check_negation(analysis, pattern.pattern,
                 pattern.within != nullptr || (!users.empty() && std::ranges::all_of(users, is_bounded)));
}

}  // namespace varpulis::sema
