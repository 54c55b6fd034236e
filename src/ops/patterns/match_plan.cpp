#include "ops/patterns/match_plan.h"

#include <algorithm>

#include "catalog/field_path.h"
#include "catalog/pattern_forms.h"
#include "catalog/skip_to_step.h"
#include "ops/patterns/correlation.h"
#include "ops/patterns/step_aggregate.h"
#include "pattern/chain/chain.h"
#include "pattern/chain/one_run_matcher.h"

namespace varpulis::ops {

using catalog::PatternDescription;
using catalog::PatternPart;
using catalog::PatternStep;
using catalog::StepCondition;

namespace {

std::optional<std::int64_t> signed_ns(const std::optional<std::uint64_t>& ns) {
  if (!ns) return std::nullopt;
  return static_cast<std::int64_t>(std::min<std::uint64_t>(*ns, INT64_MAX));
}

pattern::Emission emission(catalog::EmissionMode mode) {
  switch (mode) {
    case catalog::EmissionMode::each: return pattern::Emission::each;
    case catalog::EmissionMode::longest: return pattern::Emission::longest;
    case catalog::EmissionMode::subsets: return pattern::Emission::subsets;
    case catalog::EmissionMode::unset: break;
  }
  return pattern::Emission::standard;
}

pattern::Skip skip(catalog::AfterMatch after) {
  switch (after) {
    case catalog::AfterMatch::past_last: return pattern::Skip::past_last;
    case catalog::AfterMatch::to_next: return pattern::Skip::to_next;
    case catalog::AfterMatch::none: break;
  }
  return pattern::Skip::nothing;
}

pattern::Selection selection(catalog::MatchSelection selection) {
  switch (selection) {
    case catalog::MatchSelection::any: return pattern::Selection::any;
    case catalog::MatchSelection::last: return pattern::Selection::last;
    case catalog::MatchSelection::max: return pattern::Selection::max;
    case catalog::MatchSelection::next: break;
  }
  return pattern::Selection::next;
}

pattern::Siblings siblings(catalog::Siblings siblings) {
  switch (siblings) {
    case catalog::Siblings::together: return pattern::Siblings::together;
    case catalog::Siblings::apart: return pattern::Siblings::apart;
    case catalog::Siblings::absent: break;
  }
  return pattern::Siblings::absent;
}

pattern::SequenceValue sequence_value(const catalog::SequenceValue& value) {
  using From = catalog::SequenceValue::Kind;
  using To = pattern::SequenceValue::Kind;
  const auto kind = [&] {
    switch (value.kind) {
      case From::count: return To::count;
      case From::sum: return To::sum;
      case From::avg: return To::avg;
      case From::min: return To::min;
      case From::max: return To::max;
      case From::distinct_count: return To::distinct_count;
      case From::first: return To::first;
      case From::last: return To::last;
      case From::element: return To::element_at;
      case From::collect: return To::collect;
    }
    return To::count;
  };
  return {.kind = kind(),
          .step = value.step,
          .of_field = !value.field.empty(),
          .index = value.index,
          .fold = value.call.descriptor != nullptr ? fold_of(value.call) : nullptr,
          .moment = moment_of(value.call)};
}

pattern::Condition::Comparison::Order order_of(StepCondition::Comparison::Op op) {
  using From = StepCondition::Comparison::Op;
  using To = pattern::Condition::Comparison::Order;
  switch (op) {
    case From::less: return To::less;
    case From::less_equal: return To::less_equal;
    case From::greater: return To::greater;
    case From::greater_equal: return To::greater_equal;
  }
  return To::less;
}

/// Whether the value reads whole events.
bool takes_events(const catalog::SequenceValue& value) {
  return value.field.empty() && value.kind != catalog::SequenceValue::Kind::count;
}

/// Whether the value is of that field of its step's events, or computed from it.
bool reads_field(const catalog::SequenceValue& value, std::string_view field) {
  if (value.computed) return std::ranges::find(value.computed->fields, field) != value.computed->fields.end();
  return !value.field.empty() && catalog::FieldPath::field(value.field) == field;
}

void add_condition(catalog::FieldUse& use, const StepCondition& condition) {
  if (condition.local) condition.local->collect_fields(use);
  for (const StepCondition::Equality& equality : condition.equalities) equality.candidate->collect_fields(use);
  if (condition.residual) condition.residual->collect_fields(use);
  if (condition.to_previous) condition.to_previous->collect_fields(use);
}

/// The value over all events of a step that a slot of its name holds; nothing for a slot with a field.
std::optional<std::uint32_t> value_in(const PatternDescription& pattern, const catalog::CapturedField& slot) {
  const auto same = std::ranges::find(pattern.values, slot.field, &catalog::SequenceValue::name);
  return same == pattern.values.end() || same->step != slot.step ? std::nullopt : std::optional(static_cast<std::uint32_t>(same - pattern.values.begin()));
}

std::vector<pattern::Equality> all_equalities(const pattern::Condition& condition) {
  std::vector<pattern::Equality> all = condition.keys;
  all.insert(all.end(), condition.equalities.begin(), condition.equalities.end());
  return all;
}

/// Calls use(step) with the places of a sequence and, deeper down, of all others.
template <typename Use>
void for_each_sequence(const PatternPart& part, Use use) {
  if (part.kind == PatternPart::Kind::sequence) use(part);
  for (const PatternPart& each : part.parts) for_each_sequence(each, use);
}

}  // namespace

bool is_field(const catalog::BoundExpression& expression) {
  catalog::FieldUse use;
  expression.collect_fields(use);
  return !use.everything && use.fields.size() == 1 && expression.text() == *use.fields.begin();
}

MatchPlan::MatchPlan(catalog::PatternPtr description_in, catalog::FieldUse of_output_in, bool event_time_in,
                     bool fast_paths, std::span<const catalog::ExpressionPtr> filters)
    : description(std::move(description_in)), of_output(std::move(of_output_in)), event_time(event_time_in) {
  const PatternDescription& from = *description;
  if (from.on_timeout) from.on_timeout->collect_fields(of_output);
  pattern::Program common;
  compile_steps(common.steps);
  std::vector<bool> is_stable(from.slots.size());
  for (std::uint32_t slot = 0; slot < from.slots.size(); ++slot) is_stable[slot] = catalog::is_stable_slot(from, slot);
  const auto steps = static_cast<std::uint32_t>(from.steps.size());
  for (std::uint32_t s = 0; s < steps; ++s) compile_condition(s, common.steps[s].condition, is_stable);
  common.negations.resize(from.negations.size());
  for (std::uint32_t n = 0; n < from.negations.size(); ++n) compile_condition(steps + n, common.negations[n], is_stable);
  common.cancels = from.cancels;
  common.slots = static_cast<std::uint32_t>(from.slots.size());
  for (const catalog::SequenceValue& value : from.values) common.values.push_back(sequence_value(value));
  common.within = signed_ns(from.within);
  if (from.computed_limit) {
    common.limit_slot = from.computed_limit->slot;
    common.limit_steps = from.computed_limit->steps;
  }
  common.emission = emission(from.mode);
  common.skip = skip(from.after_match);
  if (const std::optional<catalog::SkipToStep> to = catalog::skip_to_step(from.after_match)) {
    common.skip = to->last ? pattern::Skip::to_last : pattern::Skip::to_first;
    common.skip_step = to->step;
  }
  common.selection = selection(from.selection);
  common.partitioned = from.partition != nullptr;
  if (const std::optional<Correlation> correlation = correlation_of(from)) common.correlation_slot = correlation->slot;
  common.strict = from.policy == catalog::RunPolicy::strict;
  common.single = from.policy == catalog::RunPolicy::next_single;
  common.overlapping = from.policy == catalog::RunPolicy::next_overlapping;
  common.siblings = siblings(from.siblings);
  common.in_order = event_time;
  common.reports_timeouts = from.on_timeout != nullptr;
  common.has_other_roots = event_time || from.shares_positions;
  common.fast_paths = fast_paths;
  for (std::uint32_t s = 0; s < steps; ++s) {
    if (shows_step(s)) common.shown |= std::uint64_t{1} << s;
  }
  common.shows_first_time = shows("match_duration_ms") || shows("match_rate") ||
                            of_output.fields.contains(catalog::match_first_time) || catalog::has_negation(from);
  common.shows_events = shows("match_count") || shows("match_rate");
  common.shows_partition = !from.forecast && !from.partition_field.empty() && shows(from.partition_field);
  common.shows_key = common.partitioned && of_output.fields.contains(catalog::match_partition);
  if (fast_paths && !from.forecast) screen = plan_screen(from, filters, common);
  if (!common.screens && (!from.records_matches || from.rejected_events_max == PatternStep::unlimited)) screen.clear();
  for (const PatternPart& alternative : from.alternatives) {
    pattern::Program program = common;
    program.root = compile_part(alternative, program);
    program.absent = alternative.absent;
    compile_slots_before(program);
    const std::vector<std::uint32_t>& first = program.sequences.front().steps;
    find_shared_key(program);
    program.replaceable_anchor = first.size() > 1 && from.steps[first[0]].type == from.steps[first[1]].type;
    programs.push_back(std::move(program));
  }
  // Subsets are told apart after their events were taken: by whatever the conditions read.
  shows_identity = of_output.fields.contains(catalog::match_id) || of_output.fields.contains(catalog::match_positions);
  names_matches = from.records_matches || shows_identity;
  const bool is_plain = fast_paths && programs.size() == 1 && !from.forecast;
  is_chain = is_plain && (from.records_matches || !shows_identity) &&
             !of_output.fields.contains(catalog::match_partition) && pattern::Chain::can_match(programs.front());
  has_one_run = is_plain && !names_matches && pattern::OneRunMatcher::can_match(programs.front());
  keeps_whole_events = of_output.everything || from.records_matches || from.mode == catalog::EmissionMode::subsets || std::ranges::any_of(from.values, takes_events);
  compares_kept_rows = from.mode == catalog::EmissionMode::subsets;
  keeps_rows.assign(items(), false);
  // Of a selection, conditions that compare events are evaluated when combinations are looked for.
  for (std::uint32_t item = 0; item < items() && from.selection != catalog::MatchSelection::next; ++item) {
    for (const catalog::ExpressionPtr& compares : {condition(item).residual, condition(item).to_previous}) {
      if (!compares) continue;
      keeps_rows[item] = compares_kept_rows = true;
      compares->collect_fields(of_conditions_);
    }
  }
  compile_links(filters);
  // What came before the first event is compared with it then.
  for (std::uint32_t s = 0; s < steps; ++s) {
    if (!is_silence(from.steps[s]) || !from.steps[s].condition.residual) continue;
    compares_kept_rows = true;
    from.steps[s].condition.residual->collect_fields(of_conditions_);
  }
  // Runs may take events of repeated steps later.
  for (std::uint32_t s = 0; s < steps; ++s) {
    if (!from.steps[s].repeats() || !programs.front().steps[s].condition.limit) continue;
    compares_kept_rows = true;
    from.steps[s].condition.residual->collect_fields(of_conditions_);
  }
  for (const catalog::CapturedField& slot : from.slots) {
    if (from.steps[slot.step].repeats() && !value_in(from, slot)) of_conditions_.fields.insert(slot.field);
  }
  for (std::uint32_t s = 0; s < steps; ++s) {
    keeps_rows[s] = keeps_rows[s] || shows_step(s);
    for (const catalog::SequenceValue& value : from.values) {
      keeps_rows[s] = keeps_rows[s] || (value.step == s && (!value.field.empty() || takes_events(value)));
    }
    keeps_rows[s] = keeps_rows[s] || from.records_matches || from.mode == catalog::EmissionMode::subsets;
  }
}

const StepCondition& MatchPlan::condition(std::uint32_t item) const {
  const std::size_t steps = description->steps.size();
  return item < steps ? description->steps[item].condition : description->negations[item - steps].condition;
}

const std::string& MatchPlan::type(std::uint32_t item) const {
  const std::size_t steps = description->steps.size();
  if (item >= steps) return description->negations[item - steps].type;
  const PatternStep& step = description->steps[item];
  return step.input.empty() ? step.type : step.input;
}

bool MatchPlan::shows_step(std::size_t step) const {
  const std::string& alias = description->steps[step].alias;
  const auto reads_alias = [&](const std::string& name) {
    return name.size() > alias.size() + 1 && name.starts_with(alias) && (name[alias.size()] == '.' || name[alias.size()] == '_');
  };
  return !alias.empty() && (of_output.everything || std::ranges::any_of(of_output.fields, reads_alias));
}

bool MatchPlan::shows(std::size_t step, std::string_view field) const {
  const std::string& alias = description->steps[step].alias;
  if (alias.empty()) return false;
  return of_output.everything || of_output.fields.contains(fmt::format("{}.{}", alias, field)) ||
         of_output.fields.contains(fmt::format("{}_{}", alias, field));
}

std::vector<std::string> MatchPlan::fields_shown(std::size_t step) const {
  const std::string& alias = description->steps[step].alias;
  std::vector<std::string> fields;
  for (const std::string& name : of_output.fields) {
    const std::size_t end = alias.size();
    if (alias.empty() || name.size() <= end + 1 || !name.starts_with(alias) || (name[end] != '_' && name[end] != '.')) continue;
    std::string field = name.substr(end + 1);
    if (std::ranges::find(fields, field) == fields.end()) fields.push_back(std::move(field));
  }
  return fields;
}

bool MatchPlan::keeps(std::string_view field) const {
  if (keeps_whole_events || of_conditions_.everything || of_conditions_.fields.contains(field)) return true;
  for (const catalog::SequenceValue& value : description->values) {
    if (reads_field(value, field)) return true;
  }
  for (std::size_t step = 0; step < description->steps.size(); ++step) {
    if (shows(step, field)) return true;
  }
  return false;
}

bool MatchPlan::keeps(std::uint32_t item, std::string_view field) const {
  if (keeps_whole_events || (description->selection != catalog::MatchSelection::next && keeps_rows[item] && of_conditions_.fields.contains(field))) return true;
  if (item >= description->steps.size()) return false;
  const auto reads = [&](const catalog::SequenceValue& value) { return value.step == item && reads_field(value, field); };
  return shows(item, field) || std::ranges::any_of(description->values, reads);
}

void MatchPlan::compile_steps(std::vector<pattern::Step>& steps) {
  for (const PatternStep& from : description->steps) {
    pattern::Step step;
    step.min = from.min;
    step.max = from.max;
    step.within = signed_ns(from.within);
    step.refers_to_itself = from.condition.to_previous != nullptr;
    step.own_slots = from.condition.own_slots;
    steps.push_back(std::move(step));
  }
  for (std::uint32_t slot = 0; slot < description->slots.size(); ++slot) {
    if (!value_in(*description, description->slots[slot])) steps[description->slots[slot].step].slots.push_back(slot);
  }
}

void MatchPlan::compile_condition(std::uint32_t item, pattern::Condition& to, const std::vector<bool>& is_stable) {
  const StepCondition& from = condition(item);
  const auto add_column = [&](const catalog::ExpressionPtr& candidate) {
    key_columns.push_back(candidate);
    key_items.push_back(item);
    return static_cast<std::uint32_t>(key_columns.size() - 1);
  };
  for (const StepCondition::Equality& equality : from.equalities) {
    const pattern::Equality compiled{.slot = equality.slot, .column = add_column(equality.candidate)};
    (is_stable[equality.slot] ? to.keys : to.equalities).push_back(compiled);
  }
  to.residual = from.residual != nullptr;
  compile_probes(from, to);
  for (const std::uint32_t slot : from.slots_read) {
    if (const std::optional<std::uint32_t> value = value_in(*description, description->slots[slot])) to.values.emplace_back(slot, *value);
  }
  const bool is_kept = std::ranges::all_of(from.slots_read, [&](std::uint32_t slot) { return is_stable[slot]; });
  if (from.limit && to.probes.count == 0 && !from.to_previous && is_kept &&
      description->selection == catalog::MatchSelection::next && is_field(*from.limit->candidate)) {
    using Op = StepCondition::Comparison::Op;
    to.limit = {.column = add_column(from.limit->candidate), .negated = from.limit->op == Op::less || from.limit->op == Op::less_equal};
  }
  // A field alone: to read it of events that are not compared has no effect, and of kept ones it lies there as it came.
  if (!compares_numbers() || !from.comparison || !is_field(*from.comparison->candidate)) return;
  to.comparison = {.order = order_of(from.comparison->op), .slot = from.comparison->slot, .column = add_column(from.comparison->candidate)};
}

/// Call it for each item in order.
void MatchPlan::compile_probes(const StepCondition& from, pattern::Condition& to) {
  std::vector<catalog::KeyAlternative>& own = probes.emplace_back();
  if (description->selection != catalog::MatchSelection::next) return;
  own = catalog::key_alternatives(*description, from);
  for (const StepCondition::Equality& equality : from.equalities) {
    if (catalog::is_stable_slot(*description, equality.slot) || equality.candidate->dependence().is_opaque) continue;
    const std::optional<std::uint32_t> slot = catalog::stable_equal_of(*description, equality.slot);
    if (slot && own.empty()) own.push_back({{.candidate = equality.candidate, .earlier = nullptr, .slots = {*slot}}});
  }
  to.probes.count = static_cast<std::uint32_t>(own.size());
  for (const catalog::KeyAlternative& pairs : own) {
    for (const catalog::KeyPair& pair : pairs)
      to.probes.slots.insert(to.probes.slots.end(), pair.slots.begin(), pair.slots.end());
  }
}

void MatchPlan::compile_links(std::span<const catalog::ExpressionPtr> filters) {
  for (pattern::Program& program : programs) {
    for (StepLink& link : find_links(*description, program, key_columns, filters)) {
      program.linked |= std::uint64_t{1} << link.step;
      keeps_rows[link.step] = true;
      for (const StepLink::Read& read : link.reads) of_conditions_.fields.insert(read.field);
      links.push_back(std::move(link));
    }
  }
}

bool MatchPlan::compares_numbers() const {
  const auto compares_elements = [](const PatternStep& step) { return step.condition.to_previous != nullptr; };
  return description->selection != catalog::MatchSelection::next || std::ranges::any_of(description->steps, compares_elements);
}

/// Where equalities tie all steps to one value, matches are looked for among the events with that value, and need not compare it again.
void MatchPlan::find_shared_key(pattern::Program& program) const {
  if (program.selection == pattern::Selection::next || program.partitioned) return;
  const std::vector<std::uint32_t>& order = program.sequences.front().steps;
  if (order.size() < 2) return;
  // Of each item, the text of its own side; a field's slot stands for the field. One key is followed: that of the last step's first equality
  // that leads back to the first step.
  const auto follow = [&](const pattern::Equality& from, std::uint32_t last) -> bool {
    std::vector<pattern::KeySource> sources(program.items());
    std::vector<std::string> texts(program.items());
    const auto tie = [&](const auto& self, std::uint32_t item, const pattern::Equality& equality) -> void {
      sources[item] = {.is_slot = false, .number = equality.column};
      texts[item] = key_columns[equality.column]->text();
      const catalog::CapturedField& field = description->slots[equality.slot];
      if (!texts[field.step].empty()) return;
      for (const pattern::Equality& each : all_equalities(program.condition(field.step))) {
        if (key_columns[each.column]->text() != field.field) continue;
        self(self, field.step, each);
        return;
      }
      // Of a repeated step only the last event is compared.
      if (program.steps[field.step].repeats()) return;
      sources[field.step] = {.is_slot = true, .number = equality.slot};
      texts[field.step] = field.field;
    };
    tie(tie, last, from);
    const auto is_tied = [&](const pattern::Equality& each) {
      const catalog::CapturedField& field = description->slots[each.slot];
      return texts[field.step] == field.field;
    };
    for (std::uint32_t item = 0; item < program.items(); ++item) {
      const bool is_negation = item >= program.steps.size();
      if (!is_negation && std::ranges::find(order, item) == order.end()) continue;
      if (!is_negation && program.steps[item].min == 0) return false;
      for (const pattern::Equality& each : all_equalities(program.condition(item))) {
        if (texts[item].empty() && is_tied(each)) tie(tie, item, each);
      }
      if (texts[item].empty()) return false;
    }
    // Events of one type have one key.
    for (std::uint32_t item = 0; item < program.items(); ++item) {
      for (std::uint32_t other = 0; other < item; ++other) {
        if (!texts[item].empty() && !texts[other].empty() && type(item) == type(other) && texts[item] != texts[other]) return false;
      }
    }
    program.shared_key = std::move(sources);
    const auto is_implied = [&](std::uint32_t item, const pattern::Equality& each) {
      return is_tied(each) && key_columns[each.column]->text() == texts[item];
    };
    for (std::uint32_t item = 0; item < program.items(); ++item) {
      pattern::Condition& condition = item < program.steps.size() ? program.steps[item].condition : program.negations[item - program.steps.size()];
      std::erase_if(condition.keys, [&](const pattern::Equality& each) { return is_implied(item, each); });
      std::erase_if(condition.equalities, [&](const pattern::Equality& each) { return is_implied(item, each); });
    }
    return true;
  };
  for (const pattern::Equality& each : all_equalities(program.steps[order.back()].condition)) {
    if (follow(each, order.back())) return;
  }
}

pattern::Part MatchPlan::compile_part(const PatternPart& part, pattern::Program& program) const {
  pattern::Part result;
  if (part.kind == PatternPart::Kind::sequence) {
    result.sequence = static_cast<std::uint32_t>(program.sequences.size());
    pattern::Sequence sequence{.steps = part.steps, .gaps = {}, .absent = {}};
    for (const PatternPart::Gap& gap : part.gaps) {
      if (gap.after + 1 < part.steps.size()) {
        sequence.gaps.push_back({.after = gap.after, .negation = gap.negation});
      } else {
        sequence.absent.push_back(gap.negation);
      }
    }
    program.sequences.push_back(std::move(sequence));
    return result;
  }
  result.kind = part.kind == PatternPart::Kind::conjunction ? pattern::Part::Kind::conjunction : pattern::Part::Kind::alternatives;
  for (const PatternPart& each : part.parts) result.parts.push_back(compile_part(each, program));
  if (!is_succession(part)) return result;
  pattern::Sequence between;
  for (const PatternPart::Gap& gap : part.gaps) {
    if (gap.negation == catalog::no_negation) continue;
    const pattern::Part& before = result.parts[gap.after];
    if (before.kind == pattern::Part::Kind::sequence) {
      pattern::Sequence& sequence = program.sequences[before.sequence];
      sequence.gaps.push_back({.after = static_cast<std::uint32_t>(sequence.steps.size()) - 1, .negation = gap.negation});
    } else {
      between.gaps.push_back({.after = gap.after, .negation = gap.negation});
    }
  }
  result.sequence = static_cast<std::uint32_t>(program.sequences.size());
  program.sequences.push_back(std::move(between));
  return result;
}

/// The first element of a step that compares its elements is compared with the event before the step.
void MatchPlan::compile_slots_before(pattern::Program& program) const {
  for (const pattern::Sequence& sequence : program.sequences) {
    for (std::size_t place = 0; place < sequence.steps.size(); ++place) {
      pattern::Step& step = program.steps[sequence.steps[place]];
      step.slots_before.clear();
      for (const std::uint32_t own : step.own_slots) {
        std::vector<std::pair<std::uint32_t, std::uint32_t>>& before = step.slots_before.emplace_back();
        for (std::size_t p = place; p-- > 0;) {
          for (std::uint32_t slot = 0; slot < description->slots.size(); ++slot) {
            const catalog::CapturedField& field = description->slots[slot];
            if (field.step == sequence.steps[p] && field.field == description->slots[own].field) before.emplace_back(field.step, slot);
          }
        }
      }
    }
  }
}

catalog::FieldUse fields_read(const PatternDescription& pattern, catalog::FieldUse of_output) {
  if (pattern.on_timeout) pattern.on_timeout->collect_fields(of_output);
  catalog::FieldUse use;
  use.everything = of_output.everything || pattern.records_matches || pattern.mode == catalog::EmissionMode::subsets;
  for (const PatternStep& step : pattern.steps) {
    add_condition(use, step.condition);
    if (step.alias.empty()) continue;
    for (const std::string& name : of_output.fields) {
      const std::size_t end = step.alias.size();
      if (name.size() > end + 1 && name.starts_with(step.alias) && (name[end] == '.' || name[end] == '_')) use.fields.insert(name.substr(end + 1));
    }
  }
  for (const catalog::PatternNegation& negation : pattern.negations) add_condition(use, negation.condition);
  for (const catalog::CapturedField& slot : pattern.slots) {
    if (!value_in(pattern, slot) && slot.field != catalog::ComputedLimit::field) use.fields.insert(slot.field);
  }
  for (const catalog::SequenceValue& value : pattern.values) {
    if (takes_events(value)) use.everything = true;
    if (value.computed) use.fields.insert(value.computed->fields.begin(), value.computed->fields.end());
    else if (!value.field.empty()) use.fields.emplace(catalog::FieldPath::field(value.field));
  }
  if (pattern.partition) pattern.partition->collect_fields(use);
  // Forecasts have the fields of the event at hand.
  if (pattern.forecast) use.fields.insert(of_output.fields.begin(), of_output.fields.end());
  return use;
}

}  // namespace varpulis::ops
