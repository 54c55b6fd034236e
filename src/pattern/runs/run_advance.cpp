// Which step of a run takes an event (docs/reference/semantics.md#step-selection).
#include <algorithm>
#include <cmath>

#include "data/compare.h"
#include "pattern/runs/matcher.h"

namespace varpulis::pattern {

using data::Value;

/// Calls use(place) for the steps that the run can reach in a sequence, from the last one backwards, until it says true.
template <typename Use>
bool Matcher::each_reachable(std::uint32_t run, std::uint32_t sequence, Use use) const {
  const Sequence& order = program_.sequences[sequence];
  const Progress& at = runs_.progress(run, sequence);
  const auto count = static_cast<std::uint32_t>(order.steps.size());
  const auto step = [&](std::uint32_t place) -> const Step& { return program_.steps[order.steps[place]]; };
  const bool begun = at.current != none;
  const bool has_minimum = !begun || at.taken >= step(at.current).min;
  if (has_minimum) {
    const std::uint32_t next = begun ? at.current + 1 : 0;
    std::uint32_t end = next;  // behind the last step that can be reached
    while (end < count && step(end).min == 0) ++end;
    if (end < count) ++end;
    const std::uint64_t blocked = runs_.blocked(run, sequence);
    const auto is_blocked = [&](std::uint32_t place) {
      if (blocked == 0) return false;
      for (std::size_t g = 0; g < order.gaps.size(); ++g) {
        const std::uint32_t after = order.gaps[g].after;
        if ((blocked >> g & 1U) != 0 && after >= (begun ? at.current : 0) && after < place) return true;
      }
      return false;
    };
    for (std::uint32_t place = end; place-- > next;) {
      if (!is_blocked(place) && use(place)) return true;
    }
  }
  return begun && at.taken < step(at.current).max && use(at.current);
}

/// The nearest step before this one that has taken something, or none.
std::uint32_t Matcher::step_before(std::uint32_t run, std::uint32_t step) const {
  const Sequence& order = program_.sequences[sequence_of_step_[step]];
  for (std::uint32_t place = place_of_step_[step]; place-- > 0;) {
    if (runs_.last_of(run, order.steps[place]) != none) return order.steps[place];
  }
  return none;
}

bool Matcher::condition_holds(std::uint32_t run, std::uint32_t item, std::uint32_t event, Events& events) {
  const Condition& condition = program_.condition(item);
  if (!condition.values.empty()) compute_values(run, item, events);
  const auto equal = [&](const Equality& each) {
    const Value& known = runs_.captured(run)[each.slot];
    if (known.is_missing()) return false;
    const Value own = events.key(each.column, event);
    return !own.is_missing() && data::equal(own, known);
  };
  return std::ranges::all_of(condition.keys, equal) && std::ranges::all_of(condition.equalities, equal) &&
         (!condition.residual || events.holds(item, event, runs_.captured(run)));
}

/// Whether the event may be the next element of a step that compares its elements: the first one is compared with the event before the
/// step, if that has the fields.
bool Matcher::follows_element(std::uint32_t run, std::uint32_t step, std::uint32_t event, Events& events) {
  if (runs_.last_of(run, step) != none) return events.related(step, event, runs_.captured(run));
  return !registers_of(run, step, registers_) || events.related(step, event, registers_);
}

bool Matcher::registers_of(std::uint32_t run, std::uint32_t step, std::vector<Value>& into) const {
  const Step& own = program_.steps[step];
  const std::span<const Value> captured = runs_.captured(run);
  into.assign(captured.begin(), captured.end());
  if (!own.refers_to_itself || runs_.last_of(run, step) != none) return true;
  const std::uint32_t before = step_before(run, step);
  if (before == none) return false;
  for (std::size_t s = 0; s < own.own_slots.size(); ++s) {
    for (const auto& [other, slot] : own.slots_before[s]) {
      if (other == before) into[own.own_slots[s]] = captured[slot];
    }
    if (into[own.own_slots[s]].is_missing()) return false;
  }
  return true;
}

/// Whether an event of this time may come behind those that the run has taken.
bool Matcher::is_in_time(std::uint32_t run, std::uint32_t step, std::int64_t time) const {
  const Run& taken = runs_.run(run);
  if (taken.first == none) return true;
  if (program_.in_order && time < runs_.start_of(run)) return false;
  if (is_over(run, time)) return false;
  const std::optional<std::int64_t>& within = program_.steps[step].within;
  if (!within) return true;
  const std::uint32_t before = step_before(run, step);
  std::uint32_t element = before == none ? none : runs_.last_of(run, before);
  if (is_succession() && before == none) {
    element = taken.last;
    while (element != none && runs_.element(element).step == step) element = runs_.element(element).previous;
  }
  return element == none || !is_longer_than(runs_.element(element).time, time, *within);
}

bool Matcher::fits(std::uint32_t run, std::uint32_t step, std::uint32_t event, Events& events) {
  if ((events.items[event] >> step & 1U) == 0) return false;
  if (!is_in_time(run, step, events.times[event])) return false;
  const Condition& condition = program_.steps[step].condition;
  const bool has_condition =
      condition.residual || !condition.keys.empty() || !condition.equalities.empty() || !condition.values.empty();
  if (has_condition && !condition_holds(run, step, event, events)) return false;
  return !program_.steps[step].refers_to_itself || program_.emission == Emission::subsets || follows_element(run, step, event, events);
}

/// The run takes what was noted for it before the event at hand. Requires a backlog. update_waiting() has to follow.
void Matcher::catch_up(std::uint32_t run, Events& events) {
  Progress& at = runs_.progress(run, 0);
  const std::uint32_t step = only_sequence().steps[at.current];
  const Step& own = program_.steps[step];
  const bool ascends = runs_.has_ordered_backlog(run);
  const double limit = own.condition.limit ? runs_.limit_of(step, run, events) : std::nan("");
  // Numbers that differ as doubles compare like what they stand for.
  const auto exceeds_limit = [&](const Backlog::Noted& event) {
    const bool is_clear = std::isfinite(limit) && std::isfinite(event.number) && event.number != limit;
    return is_clear ? event.number > limit : events.holds_for_kept(step, runs_.element(event.element).row, runs_.captured(run));
  };
  runs_.read_backlog(run, events, [&](const Backlog::Noted& event) {
    const Element element = runs_.element(event.element);
    if (!is_in_time(run, step, element.time)) return !ascends || element.time < runs_.start_of(run);
    const bool is_sibling = program_.siblings != Siblings::absent && runs_.holds_root(run, element.root, element.position);
    if (!is_sibling && (!own.condition.residual || exceeds_limit(event))) {
      runs_.take_noted(run, event.element, events);
      ++at.taken;
    }
    return at.taken < own.max;
  });
}

std::uint32_t Matcher::offer(std::uint32_t run, std::uint32_t sequence, std::uint32_t event, Events& events) {
  std::uint32_t taken_by = none;
  each_reachable(run, sequence, [&](std::uint32_t place) {
    const std::uint32_t step = program_.sequences[sequence].steps[place];
    // What all runs in a step take, none takes for itself.
    if (runs_.repetition_of(run) != none && place == runs_.progress(run, sequence).current) return false;
    if (!fits(run, step, event, events)) return false;
    if (runs_.shares(step) && place != runs_.progress(run, sequence).current) {
      runs_.leave(run, events);
      joining_.push_back({.run = run, .serial = runs_.run(run).serial, .step = step});
    } else {
      runs_.take(run, step, event, events);
    }
    if (observer_ != nullptr) {
      if (runs_.events_of(run) == 1) observer_->opened(run, event);
      if (runs_.leaves_out(run)) observer_->begins_later(run);
      observer_->took(run, step, event);
    }
    Progress& at = runs_.progress(run, sequence);
    at.taken = at.current == place ? at.taken + 1 : 1;
    at.current = place;
    // Gaps before this step do not matter any more; of those behind it the left side has taken another event.
    runs_.set_blocked(run, sequence, 0);
    taken_by = place;
    return true;
  });
  return taken_by;
}

bool Matcher::offer(std::uint32_t run, const Part& part, std::uint32_t event, Events& events) {
  if (part.kind == Part::Kind::sequence) return offer(run, part.sequence, event, events) != none;
  if (&part == &program_.root && is_succession()) return offer_in_order(run, event, events);
  bool taken = false;
  for (const Part& each : part.parts) {
    if (part.kind == Part::Kind::conjunction) {
      if (!is_filled(run, each) && offer(run, each, event, events)) return true;
    } else {
      taken = offer(run, each, event, events) || taken;
    }
  }
  return taken;
}

bool Matcher::is_complete(std::uint32_t run, std::uint32_t sequence) const {
  const Sequence& order = program_.sequences[sequence];
  const Progress& at = runs_.progress(run, sequence);
  if (at.current == none || at.taken < program_.steps[order.steps[at.current]].min) return false;
  for (std::size_t place = at.current + 1; place < order.steps.size(); ++place) {
    if (program_.steps[order.steps[place]].min > 0) return false;
  }
  const std::uint64_t blocked = runs_.blocked(run, sequence);
  for (std::size_t g = 0; blocked != 0 && g < order.gaps.size(); ++g) {
    if ((blocked >> g & 1U) != 0 && order.gaps[g].after >= at.current) return false;
  }
  return true;
}

bool Matcher::is_filled(std::uint32_t run, const Part& part) const {
  if (part.kind == Part::Kind::sequence) return is_complete(run, part.sequence);
  if (&part == &program_.root && is_succession()) return std::ranges::all_of(part.parts, [&](const Part& each) { return is_passable(run, each); });
  const auto filled = [&](const Part& each) { return is_filled(run, each); };
  return part.kind == Part::Kind::conjunction ? std::ranges::all_of(part.parts, filled)
                                              : std::ranges::any_of(part.parts, filled);
}

bool Matcher::may_go_on(std::uint32_t run) const {
  const Sequence& order = only_sequence();
  const Progress& at = runs_.progress(run, 0);
  return at.taken < program_.steps[order.steps[at.current]].max || at.current + 1 < order.steps.size();
}

void Matcher::reachable(std::uint32_t run, std::vector<Reach>& into) {
  into.clear();
  const Reachable parts = is_succession() ? reachable_parts(run) : Reachable{};
  for (std::uint32_t s = 0; s < program_.sequences.size(); ++s) {
    if (is_succession() && (part_of_sequence_[s] < parts.begin || part_of_sequence_[s] >= parts.end)) continue;
    const std::vector<std::uint32_t>& order = program_.sequences[s].steps;
    std::uint64_t open = 0;
    each_reachable(run, s, [&](std::uint32_t place) {
      open |= std::uint64_t{1} << order[place];
      return false;
    });
    const std::uint64_t blocked = runs_.blocked(run, s);
    runs_.set_blocked(run, s, 0);
    each_reachable(run, s, [&](std::uint32_t place) {
      into.push_back({.step = order[place], .before = step_before(run, order[place]), .barred = (open >> order[place] & 1U) == 0});
      return false;
    });
    runs_.set_blocked(run, s, blocked);
  }
}

/// A run in a step may read what more comes of it later, once it has enough to go on.
void Matcher::wait_for(std::uint32_t run, std::uint32_t step) {
  const bool may_read = (runs_.backlog_steps() >> step & 1U) != 0;
  if (runs_.reads_later(run, step)) return;
  runs_.wait(run, step);
  const Progress& at = runs_.progress(run, sequence_of_step_[step]);
  if (may_read && !runs_.has_backlog(run) && at.current == place_of_step_[step] && at.taken >= program_.steps[step].min) runs_.read_later(run, step);
}

/// Registers the run for whatever it can take or be ended by now.
void Matcher::update_waiting(std::uint32_t run) {
  runs_.wait(run, runs_.all_runs());
  if (!scans_) {
    std::uint64_t reachable = 0;
    const Reachable parts = is_succession() ? reachable_parts(run) : Reachable{};
    for (std::uint32_t s = 0; s < program_.sequences.size(); ++s) {
      if (is_succession() && (part_of_sequence_[s] < parts.begin || part_of_sequence_[s] >= parts.end)) continue;
      each_reachable(run, s, [&](std::uint32_t place) {
        reachable |= std::uint64_t{1} << program_.sequences[s].steps[place];
        return false;
      });
    }
    for (std::uint32_t step = 0; step < program_.steps.size(); ++step) {
      if ((reachable >> step & 1U) != 0) {
        wait_for(run, step);
      } else {
        runs_.stop_waiting(run, step);
      }
    }
    if (ends_runs_) {
      if (runs_.repetition_of(run) == none && ends_if_passed_over(run)) {
        runs_.wait(run, runs_.ending());
      } else {
        runs_.stop_waiting(run, runs_.ending());
      }
    }
  }
  for (std::uint32_t s = 0; s < program_.sequences.size(); ++s) {
    const Sequence& order = program_.sequences[s];
    const std::uint32_t current = runs_.progress(run, s).current;
    for (const Gap& gap : order.gaps) {
      const std::uint32_t item = program_.item_of_negation(gap.negation);
      if (current == none || current <= gap.after) {
        runs_.wait(run, item);
      } else {
        runs_.stop_waiting(run, item);
      }
    }
    for (const std::uint32_t negation : order.absent) runs_.wait(run, program_.item_of_negation(negation));
  }
  for (const std::uint32_t negation : program_.absent) runs_.wait(run, program_.item_of_negation(negation));
  for (const std::uint32_t negation : program_.cancels) runs_.wait(run, program_.item_of_negation(negation));
}

}  // namespace varpulis::pattern
