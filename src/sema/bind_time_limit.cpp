#include "sema/bind_time_limit.h"

#include <algorithm>
#include <bit>

#include "catalog/equalities.h"
#include "catalog/pattern_forms.h"
#include "sema/constant_value.h"
#include "sema/step_condition.h"

namespace varpulis::sema {
namespace {

using catalog::PatternPart;

bool has_choice(const PatternPart& part) {
  return part.kind == PatternPart::Kind::alternatives || std::ranges::any_of(part.parts, has_choice);
}

const catalog::PatternStep& first_step_of(const catalog::PatternDescription& pattern) {
  const auto first = std::ranges::find_if_not(pattern.steps, catalog::is_silence);
  return first == pattern.steps.end() ? pattern.steps.front() : *first;
}

bool is_single(const catalog::PatternStep& step) { return step.min == 1 && step.max == 1; }

void reject_limit(Analysis& analysis, SourceSpan at, std::string_view fault, std::string help) {
  analysis.error(code::pattern_operator_conflict, at, fmt::format("a computed `.within` {}", fault)).help =
      std::move(help);
}

bool allows_computed_limit(Analysis& analysis, SourceSpan at, std::string_view conflict,
                           const catalog::PatternDescription& pattern) {
  if (!conflict.empty()) {
    reject_limit(analysis, at, fmt::format("cannot be combined with `.{}`", conflict),
                 "use a constant limit, and compare the timestamps in a step condition");
  } else if (pattern.alternatives.size() != 1 || has_choice(pattern.alternatives.front())) {
    reject_limit(analysis, at, "cannot be combined with OR", "write one stream for each alternative");
  } else if (!is_single(first_step_of(pattern))) {
    reject_limit(analysis, at, "requires a first step that matches exactly one event",
                 "write the first event as a step of its own: `A as a -> all A`");
  } else {
    return true;
  }
  return false;
}

}  // namespace

bool is_computed_limit(const Analysis& analysis, const vpl::Expression& limit) {
  const std::string* const name = bare_name(limit);
  return !is_constant(analysis, limit) && (name == nullptr || !analysis.declarations.variables.contains(*name));
}

const vpl::Expression* computed_limit_of(const Analysis& analysis, const vpl::Call& call) {
  if (call.name.text != "within" || call.arguments.size() != 1 || !call.arguments[0].value) return nullptr;
  const vpl::Argument& argument = call.arguments[0];
  const bool is_bound = !argument.name || argument.name->text == "bound";
  return is_bound && is_computed_limit(analysis, *argument.value) ? argument.value.get() : nullptr;
}

void bind_time_limit(Analysis& analysis, const vpl::Expression& limit, const Table<Alias>& names,
                     std::string_view conflict, catalog::PatternDescription& pattern) {
  if (pattern.steps.empty() || !allows_computed_limit(analysis, limit.at, conflict, pattern)) return;
  Captures captures{.slots = pattern.slots};
  Locals locals;
  locals.next = captures_max;
  const Shape no_fields{.closed = true, .fields = {}};  // so that bare names are variables
  Scope scope;
  scope.shape = &no_fields;
  scope.aliases = names;
  scope.locals = &locals;
  scope.is_pattern = true;
  scope.captures = &captures;
  scope.sequence_values = &pattern.values;
  const std::size_t errors = analysis.errors;
  const std::size_t reported = analysis.diagnostics.all().size();
  const Typed typed = lower(analysis, scope, limit);
  if (analysis.errors > errors) return;

  catalog::FieldUse bare;
  typed.expression->collect_fields(bare);
  const catalog::PatternStep& first = first_step_of(pattern);
  if (!bare.fields.empty()) {
    analysis.diagnostics.all().resize(reported);  // warnings about that field
    const std::string& field = *bare.fields.begin();
    analysis
        .error(code::not_constant, limit.at,
               fmt::format("invalid value: `{}` in `.within` is neither a constant nor the field of a step", field))
        .help = fmt::format("name the step, as in `{}.{}`", first.alias.empty() ? first.type : first.alias, field);
    return;
  }
  if (typed.type.kind != StaticKind::unknown && typed.type.kind != StaticKind::duration) {
    analysis
        .error(code::not_a_duration, limit.at,
               fmt::format("invalid value: `{}` is not a duration", typed.expression->text()))
        .help = "multiply a number by its unit, as in `o.hours * 1h`";
    return;
  }
  std::uint64_t steps = 0;
  for (const std::uint32_t slot : captures.slots_read) {
    const catalog::PatternStep& step = pattern.steps[pattern.slots[slot].step];
    if (!is_single(step) || !catalog::is_stable_slot(pattern, slot)) {
      return reject_limit(
          analysis, limit.at,
          fmt::format("cannot read the repeated or optional step `{}`", step.alias.empty() ? step.type : step.alias),
          "read only fields of steps that match exactly one event");
    }
    steps |= std::uint64_t{1} << pattern.slots[slot].step;
  }
  // The slot is cleared when its step takes an event, so it belongs to one that precedes the evaluation.
  const auto owner = static_cast<std::uint32_t>(steps == 0 ? &first - pattern.steps.data() : std::countr_zero(steps));
  pattern.computed_limit = {.expression = typed.expression,
                            .steps = steps | std::uint64_t{1} << owner,
                            .slot = captures.slot(owner, catalog::ComputedLimit::field)};
}

}  // namespace varpulis::sema
