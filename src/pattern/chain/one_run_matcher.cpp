#include "pattern/chain/one_run_matcher.h"

#include <algorithm>

#include "data/compare.h"
#include "data/resident_bytes.h"
#include "pattern/bound.h"
#include "pattern/chain/serial_order.h"
#include "pattern/runs/runs.h"
#include "pattern/runs/sliding.h"

namespace varpulis::pattern {

using data::Value;

namespace {

/// The slot of the step before that has the same field as one of a step's own slots, or none.
std::uint32_t slot_of_step_before(const Program& program, std::uint32_t step, std::size_t own_slot) {
  for (const auto& [before, slot] : program.steps[step].slots_before[own_slot]) {
    if (before + 1 == step) return slot;
  }
  return none;
}

/// Whether nothing is said of a run's first step but its last event. Then a run whose first events leave when they are too old (Sliding::whole) is the same as
/// one that began with that event.
bool is_known_by_last_event(const Program& program) {
  const auto is_of_first_step = [](const SequenceValue& value) { return value.step == 0; };
  return sliding_of(program) == Sliding::whole && !program.in_order && !program.shows_partition && !program.shows_first_time && !program.shows_events &&
         std::ranges::none_of(program.values, is_of_first_step);
}

}  // namespace

bool OneRunMatcher::can_match(const Program& program) {
  if (program.limit_slot != none) return false;
  if (program.root.kind != Part::Kind::sequence || program.sequences.size() != 1) return false;
  const Sequence& order = program.sequences.front();
  if (order.steps.size() < 2 || order.steps.size() != program.steps.size() || !order.gaps.empty() || !order.absent.empty()) return false;
  bool compares = false;
  for (std::uint32_t s = 0; s < order.steps.size(); ++s) {
    const Step& step = program.steps[s];
    if (order.steps[s] != s || step.min == 0 || step.within) return false;
    compares = compares || step.refers_to_itself;
  }
  const auto counts_events = [](const SequenceValue& value) { return value.kind == SequenceValue::Kind::count && !value.of_field; };
  return (program.single || (compares && !program.overlapping)) && (sliding_of(program) == Sliding::no || is_known_by_last_event(program)) &&
         !program.steps.back().repeats() && program.negations.empty() &&
         program.absent.empty() && program.cancels.empty() && program.selection == Selection::next && program.skip == Skip::nothing &&
         (program.emission == Emission::standard || program.emission == Emission::longest) && program.siblings == Siblings::absent &&
         std::ranges::none_of(program.steps, [](const Step& step) { return !step.condition.values.empty(); }) && !program.reports_timeouts && std::ranges::all_of(program.values, counts_events);
}

OneRunMatcher::OneRunMatcher(const Program& program)
    : program_(program),
      steps_(program.steps.size()),
      slots_(std::max<std::size_t>(program.slots, 1)),  // steps that compare nothing read one, too
      last_(static_cast<std::uint32_t>(steps_ - 1)),
      slides_(sliding_of(program) != Sliding::no),
      plans_(steps_),
      step_of_slot_(slots_, none),
      may_lack_(slots_, true) {
  bool compares = false;
  for (std::uint32_t s = 0; s <= last_; ++s) {
    const Step& step = program.steps[s];
    const Condition& condition = step.condition;
    compares = compares || step.refers_to_itself;
    StepPlan& plan = plans_[s];
    plan.min = step.min;
    plan.max = step.max;
    if ((program.shown >> s & 1U) != 0) {
      plan.hidden = 0;
      shown_.push_back(s);
    }
    for (const std::uint32_t slot : step.slots) {
      plan.captures.push_back({.slot = slot});
      step_of_slot_[slot] = s;
    }
    const bool has_equalities = !condition.keys.empty() || !condition.equalities.empty();
    if (!has_equalities && !condition.residual && !step.refers_to_itself) continue;
    plan.decides = StepPlan::Decides::expressions;
    if (has_equalities || !condition.comparison || condition.residual == step.refers_to_itself) continue;
    plan.decides = StepPlan::Decides::comparison;
    plan.behind_another = {.column = condition.comparison->column, .slot = condition.comparison->slot, .accepts = accepted_by(condition.comparison->order)};
    may_lack_[plan.behind_another.slot] = false;
    plan.at_first = plan.behind_another;
    if (!step.refers_to_itself) continue;
    const std::uint32_t slot_before = s == 0 ? none : slot_of_step_before(program, s, 0);
    if (slot_before == none) plan.at_first = {};
    else plan.at_first.slot = slot_before;
  }
  replaces_first_ = compares && !program.overlapping && program.replaceable_anchor && program.steps[1].refers_to_itself;
  plan_table();
  matches_.rows.resize(steps_);
  matches_.values.resize(program.values.size());
  if (!program.partitioned) add_partitions(1);
}

std::uint8_t OneRunMatcher::accepted_by(Condition::Comparison::Order order) {
  switch (order) {
    case Condition::Comparison::Order::less: return less;
    case Condition::Comparison::Order::less_equal: return less | equal;
    case Condition::Comparison::Order::greater: return greater;
    case Condition::Comparison::Order::greater_equal: return greater | equal;
  }
  return 0;
}

void OneRunMatcher::add_partitions(std::size_t count) {
  if (count <= runs_.size()) return;
  runs_.resize(count);
  taken_.resize(count * steps_);
  captured_.resize(count * slots_);
  if (program_.shows_partition) partition_values_.resize(count);
}

void OneRunMatcher::begin_epoch(Events& events, std::size_t size) {
  events_ = &events;
  size_ = static_cast<std::uint32_t>(size);
  if (!program_.partitioned || size == 0) return;
  ids_ = small_keys_.find_or_add(partitions_, events.partition_column, size);
  add_partitions(partitions_.id_end());
}

// ---- One event ----

void OneRunMatcher::take(std::uint32_t event, std::int64_t now) {
  const std::uint32_t partition = partition_of(event);
  see(partition);
  const std::uint64_t items = events_->items[event];
  if (items == 0 && !program_.strict) return;
  const std::int64_t time = events_->times[event];
  if (program_.within && time < now && (items & ~std::uint64_t{1}) != 0 &&
      expired_.reach(time, [&] { return partitions_.key(partition)[0]; })) {
    ++out_of_order_;
  }
  const Run& run = runs_[partition];
  bool completed = false;
  if (run.step != none) {
    const std::uint32_t step = step_for(partition, event);
    if (step != none && step != last_) return accept(partition, step, event);
    completed = step == last_;
    if (completed) add_match(partition, event);
    else if (!program_.strict && !(replaces_first_ && run.step == 0 && can_open(partition, event))) return;
    close(partition);
  }
  if (!(program_.single && completed) && can_open(partition, event)) open(partition, event);
}

/// The step of an open run that takes the event, or none.
std::uint32_t OneRunMatcher::step_for(std::uint32_t partition, std::uint32_t event) {
  const Run& run = runs_[partition];
  const std::int64_t time = events_->times[event];
  if (program_.in_order && time < run.start) return none;
  if (program_.within && is_longer_than(run.start, time, *program_.within)) return none;
  const StepPlan& step = plans_[run.step];
  const std::uint32_t so_far = taken(partition)[run.step].events;
  if (so_far >= step.min && fits(partition, run.step + 1, event)) return run.step + 1;
  return so_far < step.max && fits(partition, run.step, event) ? run.step : none;
}

bool OneRunMatcher::fits(std::uint32_t partition, std::uint32_t step, std::uint32_t event) {
  if ((events_->items[event] >> step & 1U) == 0) return false;
  const StepPlan& plan = plans_[step];
  const std::span<const Value> known(captured(partition), slots_);
  const bool is_first = taken(partition)[step].events == 0;
  if (plan.decides != StepPlan::Decides::expressions) {
    const Comparison& comparison = is_first ? plan.at_first : plan.behind_another;
    if (comparison.accepts == any_order) return true;
    const Answer answer = compare(comparison, known[comparison.slot], event);
    if (answer != Answer::unknown) return answer == Answer::yes;
  }
  return condition_holds(known, step, event) && (!program_.steps[step].refers_to_itself || follows_element(known, step, event, is_first));
}

/// The comparison of an event's number with a captured one; unknown where one of them is no number, or NaN: then the expression knows.
OneRunMatcher::Answer OneRunMatcher::compare(const Comparison& comparison, const Value& other, std::uint32_t event) const {
  if (!other.is_number()) return Answer::unknown;
  const Value own = events_->value_of_key(comparison.column, event);
  if (!own.is_number()) return Answer::unknown;
  const std::partial_ordering order = data::order(own, other);
  if (order == std::partial_ordering::unordered) return Answer::unknown;
  return (comparison.accepts & (order < 0 ? less : order > 0 ? greater : equal)) != 0 ? Answer::yes : Answer::no;
}

bool OneRunMatcher::condition_holds(std::span<const Value> known, std::uint32_t step, std::uint32_t event) {
  const Condition& condition = program_.steps[step].condition;
  const auto is_equal = [&](const Equality& each) {
    if (known[each.slot].is_missing()) return false;
    const Value own = events_->key(each.column, event);
    return !own.is_missing() && data::equal(own, known[each.slot]);
  };
  if (!std::ranges::all_of(condition.keys, is_equal) || !std::ranges::all_of(condition.equalities, is_equal)) return false;
  return !condition.residual || events_->holds(step, event, known);
}

/// Whether the event may be the next element of a step that compares its elements: the first one is compared with the event before the
/// step, if that has the fields.
bool OneRunMatcher::follows_element(std::span<const Value> known, std::uint32_t number, std::uint32_t event, bool is_first) {
  if (!is_first) return events_->related(number, event, known);
  if (number == 0) return true;
  const Step& step = program_.steps[number];
  registers_.assign(known.begin(), known.end());
  for (std::size_t s = 0; s < step.own_slots.size(); ++s) {
    const std::uint32_t slot = slot_of_step_before(program_, number, s);
    if (slot == none || known[slot].is_missing()) return true;
    registers_[step.own_slots[s]] = known[slot];
  }
  return events_->related(number, event, registers_);
}

void OneRunMatcher::accept(std::uint32_t partition, std::uint32_t step, std::uint32_t event) {
  const StepPlan& plan = plans_[step];
  for (const StepPlan::Capture& each : plan.captures) captured(partition)[each.slot] = events_->value_of_slot(each.slot, event);
  Taken& own = taken(partition)[step];
  own.row = event | of_epoch | plan.hidden;
  Run& run = runs_[partition];
  if (slides_ && step == 0 && own.events > 0) {
    run.start = std::max(run.start, events_->times[event]);
    return;
  }
  ++own.events;
  ++events_taken_;
  ++run.events;
  run.step = step;
}

bool OneRunMatcher::can_open(std::uint32_t partition, std::uint32_t event) {
  return (events_->items[event] & 1U) != 0 && condition_holds({captured(partition), slots_}, 0, event);
}

/// A match, which the event completes.
void OneRunMatcher::add_match(std::uint32_t partition, std::uint32_t event) {
  const Run& run = runs_[partition];
  const Taken* const own = taken(partition);
  matches_.events.push_back(event);
  for (const std::uint32_t step : shown_) matches_.rows[step].push_back(name_of(step == last_ ? event | of_epoch : own[step].row));
  if (program_.shows_first_time) matches_.first_times.push_back(run.start);
  if (program_.shows_events) matches_.counts.push_back(run.events + 1);
  for (std::size_t v = 0; v < matches_.values.size(); ++v) {
    const std::uint32_t step = program_.values[v].step;
    matches_.values[v].push_back(step == last_ ? 1 : own[step].events);
  }
  if (program_.shows_key) matches_.keys.push_back(partitions_.key(partition)[0]);
  if (program_.shows_partition) matches_.partitions.push_back(partition_values_[partition]);
}

// ---- Runs ----

void OneRunMatcher::open(std::uint32_t partition, std::uint32_t event) {
  Run& run = runs_[partition];
  run.start = events_->times[event];
  run.events = 0;
  if (program_.shows_partition) partition_values_[partition] = events_->partition_column->value(event);
  most_ = std::max<std::uint64_t>(most_, ++live_);
  accept(partition, 0, event);
  if (enters_later_) run.opened = event;
  else enter(partition, events_->positions[event]);
}

/// An open run gets its place among the others, behind those that were opened before it.
void OneRunMatcher::enter(std::uint32_t partition, std::uint64_t position) {
  Run& run = runs_[partition];
  run.opened = none;
  run.position = position;
  run.serial = serial_++;
  enter_expiry(partition);
}

void OneRunMatcher::enter_expiry(std::uint32_t partition) {
  if (!program_.within) return;
  const Run& run = runs_[partition];
  expiries_.push({.time = deadline_of(run.start, *program_.within), .serial = run.serial, .first = static_cast<std::int64_t>(run.position), .slot = partition});
}

void OneRunMatcher::close(std::uint32_t partition) {
  Run& run = runs_[partition];
  events_taken_ -= run.events;
  run.step = run.opened = none;
  --live_;
  forget_later_steps(partition);
}

/// What stands there of steps that the run has not come to.
void OneRunMatcher::forget_later_steps(std::uint32_t partition) {
  const std::uint32_t later = runs_[partition].step == none ? 0 : runs_[partition].step + 1;
  for (std::uint32_t s = later; s < steps_; ++s) {
    taken(partition)[s].events = 0;
    taken(partition)[s].row = none;
  }
  for (std::size_t slot = 0; slot < slots_; ++slot) {
    if (step_of_slot_[slot] >= later) captured(partition)[slot] = Value();
  }
}

const data::DeadlineQueue::Entry* OneRunMatcher::next_expiry() {
  while (!expiries_.empty()) {
    data::DeadlineQueue::Entry next = expiries_.front();
    const bool open = is_open(next.slot, next.serial);
    const std::int64_t deadline = slides_ && open ? deadline_of(runs_[next.slot].start, *program_.within) : next.time;
    if (open && deadline <= next.time) return &expiries_.front();
    expiries_.pop();
    if (!open) continue;
    next.time = deadline;  // it has begun anew since
    expiries_.push(next);
  }
  return nullptr;
}

void OneRunMatcher::expire() {
  const data::DeadlineQueue::Entry front = expiries_.front();
  expiries_.pop();
  expired_.add(front.time, [&] { return partitions_.key(front.slot)[0]; });
  ++timed_out_;
  see(front.slot);
  close(front.slot);
}

std::vector<std::uint32_t> OneRunMatcher::in_order() const {
  std::vector<std::uint32_t> open;
  for (std::uint32_t partition = 0; partition < runs_.size(); ++partition) {
    if (runs_[partition].step != none) open.push_back(partition);
  }
  sort_by_serial(open, [this](std::uint32_t partition) { return runs_[partition].serial; });
  return open;
}

bool OneRunMatcher::evict() {
  while (!by_age_.empty() && !is_open(by_age_.back().second, by_age_.back().first)) by_age_.pop_back();
  if (by_age_.empty()) {
    for (const std::uint32_t partition : in_order()) by_age_.emplace_back(runs_[partition].serial, partition);
    std::ranges::reverse(by_age_);
  }
  if (by_age_.empty()) return false;
  see(by_age_.back().second);
  close(by_age_.back().second);
  by_age_.pop_back();
  return true;
}

void OneRunMatcher::clear() {
  partitions_.clear();
  runs_.clear();
  taken_.clear();
  captured_.clear();
  partition_values_.clear();
  seen_.clear();
  live_ = 0;
  events_taken_ = 0;
  expiries_.clear();
  by_age_.clear();
  if (!program_.partitioned) add_partitions(1);
}

std::uint64_t OneRunMatcher::needed_bytes() const { return live_ * Runs::bytes_of_run(program_) + events_taken_ * Runs::bytes_of_element; }

std::uint64_t OneRunMatcher::bytes() const {
  using data::array_bytes, data::owned_bytes;
  if (runs_.empty()) return 0;
  return array_bytes(runs_) + array_bytes(taken_) + array_bytes(captured_) + owned_bytes(captured_) +
         array_bytes(partition_values_) + owned_bytes(partition_values_) + array_bytes(by_age_) +
         partitions_.resident_bytes() + expiries_.size() * sizeof(data::DeadlineQueue::Entry);
}

// ---- The end of an epoch ----

std::span<std::uint32_t> OneRunMatcher::rows_to_keep() {
  for (const std::uint32_t partition : seen_) {
    for (Taken& own : std::span(taken(partition), steps_)) {
      if (own.kept != none && own.kept != own.row) dropped_.push_back(own.kept);
      own.kept = own.row;
      if (own.row == none || (own.row & of_epoch) == 0) continue;
      to_keep_.push_back(name_of(own.row));
      holders_.push_back(&own);
    }
  }
  return to_keep_;
}

void OneRunMatcher::end_epoch() {
  for (std::size_t i = 0; i < holders_.size(); ++i) holders_[i]->row = holders_[i]->kept = to_keep_[i];
  holders_.clear();
  to_keep_.clear();
  dropped_.clear();
  for (const std::uint32_t partition : seen_) runs_[partition].seen = Seen::no;
  if (program_.partitioned) {
    std::erase_if(seen_, [&](std::uint32_t partition) { return runs_[partition].step != none; });
    partitions_.erase(seen_);
  }
  seen_.clear();
  matches_.events.clear();
  for (data::Buffer<std::uint32_t>& of_step : matches_.rows) of_step.clear();
  matches_.first_times.clear();
  matches_.counts.clear();
  for (data::Buffer<std::int64_t>& of_value : matches_.values) of_value.clear();
  matches_.keys.clear();
  matches_.partitions.clear();
  events_ = nullptr;
  size_ = 0;
}

}  // namespace varpulis::pattern
