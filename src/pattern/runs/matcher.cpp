#include "pattern/runs/matcher.h"

#include <algorithm>
#include <bit>

namespace varpulis::pattern {

Matcher::Matcher(const Program& program)
    : program_(program),
      runs_(program),
      sliding_(sliding_of(program)),
      is_sequence_(program.root.kind == Part::Kind::sequence),
      sequence_of_step_(program.steps.size(), none),
      place_of_step_(program.steps.size(), none),
      of_step_(program.steps.size(), none) {
  part_of_sequence_.resize(program.sequences.size(), 0);
  std::uint32_t opening_parts = 1;  // one of them takes the first event
  if (is_succession()) {
    const auto find_part = [&](const auto& self, const Part& part, std::uint32_t place) -> void {
      if (part.kind == Part::Kind::sequence) part_of_sequence_[part.sequence] = place;
      for (const Part& each : part.parts) self(self, each, place);
    };
    for (std::uint32_t place = 0; place < program.root.parts.size(); ++place) find_part(find_part, program.root.parts[place], place);
    while (opening_parts < program.root.parts.size() && may_be_left_out(program.root.parts[opening_parts - 1])) ++opening_parts;
  }
  for (std::uint32_t s = 0; s < program.sequences.size(); ++s) {
    const std::vector<std::uint32_t>& steps = program.sequences[s].steps;
    bool may_open = part_of_sequence_[s] < opening_parts;
    for (std::uint32_t place = 0; place < steps.size(); ++place) {
      const Step& step = program.steps[steps[place]];
      sequence_of_step_[steps[place]] = s;
      place_of_step_[steps[place]] = place;
      step_bits_ |= std::uint64_t{1} << steps[place];
      if (may_open) openers_ |= std::uint64_t{1} << steps[place];
      may_open = may_open && step.min == 0;
      refers_to_itself_ = refers_to_itself_ || step.refers_to_itself;
      repeats_ = repeats_ || step.repeats();
    }
  }
  for (std::uint32_t s = 0; s < program.steps.size(); ++s) barred_ |= std::uint64_t{program.steps[s].max == 0} << s;
  const auto watch = [&](std::uint32_t negation) {
    negation_bits_ |= std::uint64_t{1} << program.item_of_negation(negation);
  };
  for (const Sequence& sequence : program.sequences) {
    for (const Gap& gap : sequence.gaps) watch(gap.negation);
    std::ranges::for_each(sequence.absent, watch);
  }
  std::ranges::for_each(program.absent, watch);
  std::ranges::for_each(program.cancels, watch);

  bool absence = !program.absent.empty();
  if (is_sequence_) {
    const Sequence& order = only_sequence();
    const Step& last = program.steps[order.steps.back()];
    absence = absence || !order.absent.empty();
    last_repeats_ = last.repeats();
    const bool longest =
        program.emission == Emission::longest || (program.emission == Emission::standard && refers_to_itself_);
    const bool may_grow = last_repeats_ || last.min == 0;
    waits_for_end_ = order.absent.empty() && ((may_grow && longest) || (last_repeats_ && program.emission == Emission::subsets));
    const bool compares = refers_to_itself_ && program.emission != Emission::subsets && !program.overlapping;
    one_run_ = has_one_run(program);
    replaces_anchor_ = compares && program.replaceable_anchor && order.steps.size() > 1 &&
                       program.steps[order.steps[1]].refers_to_itself;
    const bool breaks =
        last_repeats_ && order.absent.empty() && (program.single || (last.refers_to_itself && one_run_));
    scans_ = (one_run_ && (program.strict || waits_for_end_)) || breaks || replaces_anchor_;
    ends_runs_ = !scans_ && (program.strict || waits_for_end_);
  } else {
    one_run_ = program.single;
    scans_ = program.strict;
  }
  sees_every_event_ = scans_ || ends_runs_;
  if (sliding_ == Sliding::apart) scans_ = false;  // of the many runs of a partition those are looked at that may take the event
  runs_.set_shared_steps(shareable_steps());
  runs_.set_backlog_steps(backlog_steps());
  if (ends_runs_) runs_.list_ending();
  runs_.keep_by_limit(program.fast_paths);
  if (sliding_ == Sliding::whole) runs_.slide_in(only_sequence().steps.front());
  expiry_matters_ = program.within && (absence || waits_for_end_ || program.reports_timeouts);
}

// ---- One event ----

/// The runs that the event may extend or end, oldest first.
void Matcher::collect(std::uint32_t event, Events& events) {
  candidates_.clear();
  const std::uint32_t partition = events.partitions == nullptr ? 0 : events.partitions[event];
  if (scans_) {
    for (std::uint32_t run = runs_.first_of_partition(partition); run != none;
         run = runs_.next(run, runs_.all_runs())) {
      candidates_.push_back(run);
    }
    return;  // they are in the order of opening
  }
  if (runs_.size() == 0) return;
  if (++visit_ == 0) {
    visited_ = {};
    visit_ = 1;
  }
  bool sorted = true;
  std::size_t marked = 0;
  const auto add_one = [&](std::uint32_t run) {
    // While serials ascend, there can be no duplicate.
    if (!sorted || (!candidates_.empty() && runs_.run(candidates_.back()).serial >= runs_.run(run).serial)) {
      for (; marked < candidates_.size(); ++marked) visited_.edit(candidates_[marked]) = visit_;
      if (visited_[run] == visit_) return;
      sorted = false;
    }
    candidates_.push_back(run);
  };
  const auto add = [&](std::uint32_t first, std::uint32_t item) {
    for (std::uint32_t run = first; run != none; run = runs_.next(run, item)) add_one(run);
  };
  for (std::uint64_t bits = events.items[event] & step_bits_; bits != 0; bits &= bits - 1) {
    runs_.each_waiting(static_cast<std::uint32_t>(std::countr_zero(bits)), event, partition, events, add_one);
  }
  if (ends_runs_) {
    add(runs_.first_ending(partition), runs_.ending());
    for (std::uint64_t bits = runs_.shared_steps(); bits != 0; bits &= bits - 1) {
      const auto step = static_cast<std::uint32_t>(std::countr_zero(bits));
      const std::uint32_t shared = runs_.ending_repetition(partition, step);
      if (shared != none && shared != repetition_taking(step, event, partition, events)) add(runs_.repetition(shared).first, step);
    }
  }
  if (!sorted)
    std::ranges::sort(candidates_, {}, [this](std::uint32_t run) -> std::uint64_t { return runs_.run(run).serial; });
}

/// What takes the event for all runs in a step, or none.
std::uint32_t Matcher::repetition_taking(std::uint32_t step, std::uint32_t event, std::uint32_t partition, const Events& events) const {
  const bool is_shared = ((events.items[event] & runs_.shared_steps()) >> step & 1U) != 0;
  const std::uint32_t shared = is_shared ? runs_.repetition_for(step, event, partition, events) : none;
  return shared != none && has_taken_sibling(shared, event, events) ? none : shared;
}

// ---- Events that stem from one ----

bool Matcher::holds_sibling(std::uint32_t run, std::uint32_t event, const Events& events) const {
  switch (program_.siblings) {
    case Siblings::absent: break;
    case Siblings::together: return events.follows_sibling[event] != 0 && runs_.holds_root(run, events.roots[event], events.positions[event]);
    case Siblings::apart: return runs_.holds_root(run, events.roots[event], 0);
  }
  return false;
}

/// Whether all runs that share a repetition took a sibling of the event as their last.
bool Matcher::has_taken_sibling(std::uint32_t shared, std::uint32_t event, const Events& events) const {
  if (program_.siblings != Siblings::together || events.follows_sibling[event] == 0) return false;
  const std::uint32_t last = runs_.last_shared(shared);
  return last != none && runs_.element(last).root == events.roots[event];
}

/// Whether some of the runs may have taken a sibling and others not: events of other roots came between.
bool Matcher::may_differ_by_sibling(std::uint32_t shared, std::uint32_t event, const Events& events) const {
  if (program_.siblings != Siblings::together || events.follows_sibling[event] == 0) return false;
  const std::uint32_t last = runs_.last_shared(shared);
  return last != none && runs_.element(last).position == events.positions[event] && runs_.element(last).root != events.roots[event];
}

void Matcher::take(std::uint32_t event, std::int64_t now, Events& events, Matches& matches) {
  event_ = event;
  time_ = events.times[event];
  const std::uint64_t items = events.items[event];
  if (program_.within && events.times[event] < now) note_delayed(event, now, events);
  if ((items & negation_bits_) != 0) negate(event, events);
  const std::uint32_t partition = events.partitions == nullptr ? 0 : events.partitions[event];
  if (sliding_ == Sliding::apart) return take_apart(event, partition, events, matches);
  begin_shared(event, partition, events);
  collect(event, events);
  bool completed = false;
  matched_firsts_.clear();
  for (const std::uint32_t run : candidates_) {
    if (!runs_.run(run).live) continue;  // a match that came out has dropped it
    const std::uint64_t serial = runs_.run(run).serial;
    const Outcome outcome = advance(run, event, events, matches);
    const bool goes_on = runs_.run(run).live && runs_.run(run).serial == serial;
    completed = completed || (outcome.took && !goes_on);
    if (outcome.matched && program_.skip == Skip::past_last) {
      drop_others(partition, goes_on ? run : none, events);
      return;
    }
    if (outcome.matched && skips_to_step()) drop_begun_before(partition, goes_on ? run : none, events);
  }
  if ((items & runs_.shared_steps()) != 0) take_shared(event, partition, events);
  if (!joining_.empty()) join_shared(event, events);
  if ((items & openers_) != 0) open(event, completed, events, matches);
  for (std::uint64_t bits = ends_runs_ ? runs_.shared_steps() : 0; bits != 0; bits &= bits - 1) {
    const auto step = static_cast<std::uint32_t>(std::countr_zero(bits));
    if (ends_if_passed_over_in(step)) runs_.set_ending_repetition(partition, step, repetition_taking(step, event, partition, events));
  }
  if (!matched_firsts_.empty()) drop_same_first(partition, events);
}

/// Steps whose events all runs that wait for them with one key take alike: unlimited repetition, where no run is compared with the event but
/// by that key, nothing comes out by the event, and it takes no bar of a negation away.
std::uint64_t Matcher::shareable_steps() const {
  if (!program_.fast_paths || !is_sequence_ || scans_ || one_run_ || program_.emission == Emission::each || program_.siblings == Siblings::apart) return 0;
  const Sequence& order = only_sequence();
  std::uint64_t steps = 0;
  bool more_is_needed = false;
  for (std::uint32_t place = static_cast<std::uint32_t>(order.steps.size()); place-- > 0;) {
    const Step& step = program_.steps[order.steps[place]];
    const bool is_local = !step.condition.residual && step.condition.equalities.empty() && !step.refers_to_itself && !step.within;
    const auto is_behind = [&](const Gap& gap) { return gap.after >= place; };
    if ((more_is_needed || waits_for_end_) && step.max == Step::unlimited && is_local && std::ranges::none_of(order.gaps, is_behind)) {
      steps |= std::uint64_t{1} << order.steps[place];
    }
    more_is_needed = more_is_needed || step.min > 0;
  }
  return steps;
}

/// Steps whose events runs may read later: repeated ones behind which another event has to come, where a run asks for no more than a limit of
/// its own, and nothing observes when it takes an event.
std::uint64_t Matcher::backlog_steps() const {
  if (!program_.fast_paths || !is_sequence_ || scans_ || one_run_ || waits_for_end_ || program_.strict || program_.emission == Emission::each ||
      program_.siblings == Siblings::apart || program_.reports_timeouts || !only_sequence().absent.empty()) {
    return 0;
  }
  const Sequence& order = only_sequence();
  const bool is_asked_by_negations = std::ranges::any_of(program_.negations, [](const Condition& each) { return each.residual || !each.equalities.empty(); });
  if (std::ranges::any_of(program_.negations, [](const Condition& each) { return !each.values.empty(); })) return 0;
  std::uint64_t steps = 0;
  bool more_is_needed = false;
  for (std::uint32_t place = static_cast<std::uint32_t>(order.steps.size()); place-- > 0;) {
    const Step& step = program_.steps[order.steps[place]];
    const bool is_simple = !(is_asked_by_negations && !step.slots.empty()) && step.condition.equalities.empty() && !step.refers_to_itself && (!step.condition.residual || step.condition.limit);
    const auto is_behind = [&](const Gap& gap) { return gap.after >= place; };
    if (more_is_needed && step.repeats() && is_simple && std::ranges::none_of(order.gaps, is_behind)) steps |= std::uint64_t{1} << order.steps[place];
    more_is_needed = more_is_needed || step.min > 0;
  }
  return steps & ~shareable_steps();
}

/// Runs that share a repetition part where the event is not for all of them.
void Matcher::begin_shared(std::uint32_t event, std::uint32_t partition, Events& events) {
  if ((runs_.shared_steps() | runs_.backlog_steps()) == 0) return;
  runs_.begin_event();
  for (std::uint64_t bits = events.items[event] & runs_.backlog_steps(); bits != 0; bits &= bits - 1) {
    runs_.add_to_backlog(static_cast<std::uint32_t>(std::countr_zero(bits)), event, partition, events);
  }
  joining_.clear();
  if ((events.items[event] & runs_.shared_steps()) == 0) return;
  // Some run whose time is over at this event is still open.
  const bool outlives_bound = program_.within && earliest_expiry() < events.times[event];
  if (!program_.in_order && !outlives_bound && program_.siblings == Siblings::absent) return;
  for (std::uint64_t bits = events.items[event] & runs_.shared_steps(); bits != 0; bits &= bits - 1) {
    const std::uint32_t shared = runs_.repetition_for(static_cast<std::uint32_t>(std::countr_zero(bits)), event, partition, events);
    if (shared == none) continue;
    // An event earlier than the first of a run does not belong to it.
    const bool is_early = program_.in_order && events.times[event] < runs_.repetition(shared).latest_start;
    if (is_early || (outlives_bound && is_late_for_some(shared, events.times[event])) || may_differ_by_sibling(shared, event, events)) {
      stop_sharing(shared, events);
    }
  }
}

bool Matcher::is_late_for_some(std::uint32_t shared, std::int64_t time) const {
  const Repetition& own = runs_.repetition(shared);
  for (std::uint32_t run = own.first; run != none; run = runs_.next(run, own.step)) {
    if (is_over(run, time)) return true;
  }
  return false;
}

void Matcher::stop_sharing(std::uint32_t shared, Events& events) {
  for (const std::uint32_t run : runs_.stop_sharing(shared, events)) {
    held_.hold(2 * run, runs_.element(runs_.last_of(run)).time);
    update_waiting(run);
  }
}

/// Behind the runs that take the event for themselves.
void Matcher::take_shared(std::uint32_t event, std::uint32_t partition, Events& events) {
  for (std::uint64_t bits = events.items[event] & runs_.shared_steps(); bits != 0; bits &= bits - 1) {
    const std::uint32_t shared = repetition_taking(static_cast<std::uint32_t>(std::countr_zero(bits)), event, partition, events);
    if (shared == none || runs_.repetition(shared).first == none) continue;
    enough_.clear();
    runs_.take_shared(shared, event, events, enough_);
    held_.hold(2 * shared + 1, events.times[event]);
    for (const std::uint32_t run : enough_) update_waiting(run);
  }
}

void Matcher::join_shared(std::uint32_t event, Events& events) {
  for (const Joining& each : joining_) {
    if (!runs_.run(each.run).live || runs_.run(each.run).serial != each.serial) continue;
    const std::uint32_t shared = runs_.repetition_for(each.step, event, runs_.run(each.run).partition, events);
    if (shared != none && has_taken_sibling(shared, event, events)) stop_sharing(shared, events);
    runs_.join(each.run, each.step, event, events);
    held_.hold(2 * runs_.repetition_of(each.run) + 1, events.times[event]);
  }
  joining_.clear();
}

/// Offers the event to one run.
Matcher::Outcome Matcher::advance(std::uint32_t run, std::uint32_t event, Events& events, Matches& matches) {
  runs_.refresh(run);
  const bool had_backlog = runs_.has_backlog(run);
  if (had_backlog) catch_up(run, events);
  if (sliding_ == Sliding::whole && !leave_out_older(run, events, matches)) return {};
  const bool may_take = !holds_sibling(run, event, events);
  if (is_sequence_) {
    const std::uint32_t place = may_take ? offer(run, 0, event, events) : none;
    if (sliding_ == Sliding::whole) place == none ? runs_.show_left_out(run) : runs_.let_go_of_left_out(run, events);
    if (place == none) {
      if (had_backlog) update_waiting(run);
      const std::uint32_t shared = runs_.repetition_of(run);
      const bool is_taken = shared != none && shared == repetition_taking(runs_.repetition(shared).step, event, runs_.run(run).partition, events);
      if (!is_taken) pass_over(run, event, events, matches);
      return {};
    }
    return {.took = true, .matched = after_taking(run, place, events.times[event], events, matches)};
  }
  if (!may_take || !offer(run, program_.root, event, events)) {
    if (program_.strict && !is_due_later(run, event, events)) end(run, RunObserver::End::broken, events);
    return {};
  }
  return {.took = true, .matched = after_taking(run, none, events.times[event], events, matches)};
}

/// Opens a run with the event where that is possible; true if it matches at once.
bool Matcher::open(std::uint32_t event, bool completed, Events& events, Matches& matches) {
  const std::uint32_t partition = events.partitions == nullptr ? 0 : events.partitions[event];
  if ((program_.single && completed) || (events.items[event] & barred_) != 0) return false;
  if (one_run_ && runs_.first_of_partition(partition) != none) return false;
  const std::uint32_t run = runs_.open(partition);
  std::uint32_t place = none;
  const bool taken =
      is_sequence_ ? (place = offer(run, 0, event, events)) != none : offer(run, program_.root, event, events);
  if (!taken) {
    runs_.close(run, events);
    return false;
  }
  if (!joining_.empty()) join_shared(event, events);
  enter_expiry(run);
  return after_taking(run, place, events.times[event], events, matches);
}

bool Matcher::after_taking(std::uint32_t run, std::uint32_t place, std::int64_t time, Events& events,
                           Matches& matches) {
  if (has_computed_limit() && !compute_limit(run, events)) return false;
  bool matched = false;
  bool ends = false;
  if (!is_sequence_) {
    if (is_complete(run) && program_.absent.empty()) {
      report(run, time, events, matches);
      matched = true;
      ends = !last_part_may_go_on(run);
    }
  } else if (!only_sequence().absent.empty()) {
    // What is to stay away decides.
  } else if (program_.emission == Emission::each && repeats_) {
    const Sequence& order = only_sequence();
    const Step& step = program_.steps[order.steps[place]];
    const bool is_last_repeated = place + 1 == order.steps.size() || !program_.steps[order.steps[place + 1]].repeats();
    if (step.repeats() && runs_.progress(run, 0).taken >= step.min && is_last_repeated) {
      report(run, time, events, matches);
      matched = true;
    }
    ends = is_complete(run) && !may_go_on(run);
  } else if (is_complete(run) && (!waits_for_end_ || (!last_repeats_ && !may_go_on(run)))) {
    report(run, time, events, matches);
    matched = true;
    ends = !may_go_on(run);
  }
  if (matched && program_.skip == Skip::to_next) note_first(run);
  if (ends && goes_on_from_next(run)) {
    ends = false;
    do {
      runs_.leave_out_first(run);
    } while (skips_to_step() && runs_.position_of(run) < skip_from_ && runs_.events_of(run) > 1);
    if (observer_ != nullptr) observer_->begins_later(run);
    runs_.let_go_of_left_out(run, events);
  }
  if (ends) {
    end(run, RunObserver::End::completed, events);
  } else {
    if (waits_for_end_) held_.hold(2 * run, time);
    update_waiting(run);
  }
  return matched;
}

// ---- Snapshots ----

void Matcher::save(state::SnapshotWriter& to, const RowNumbers& rows) const {
  expired_.save(to);
  runs_.save(to, rows);
}

Result<void> Matcher::load(state::SnapshotReader& from, SavedEvents& saved, Events& events) {
  VARPULIS_CHECK(expired_.load(from));
  VARPULIS_CHECK(runs_.load(from, saved, events));
  go_on();
  return {};
}

Result<void> Matcher::load_v1(state::SnapshotReader& from, std::span<const std::uint32_t> rows, Events& events) {
  VARPULIS_CHECK(expired_.load(from));
  VARPULIS_CHECK(runs_.load_v1(from, rows, events));
  go_on();
  return {};
}

Result<void> Matcher::load_of_one_run_v1(state::SnapshotReader& from, std::span<const std::uint32_t> rows, Events& events) {
  VARPULIS_CHECK(expired_.load(from));
  VARPULIS_CHECK(runs_.load_of_one_run_v1(from, rows, events));
  go_on();
  return {};
}

/// Loaded runs wait for what they can take next, and for their deadlines.
void Matcher::go_on() {
  for (std::uint32_t run = runs_.oldest(); run != none; run = runs_.run(run).newer) {
    if (runs_.run(run).is_past) {
      runs_.wait(run, runs_.all_runs());
      continue;
    }
    enter_expiry(run);
    update_waiting(run);
    const std::uint32_t shared = runs_.repetition_of(run);
    if (ends_runs_ && shared != none && ends_if_passed_over(run)) {
      runs_.set_ending_repetition(runs_.run(run).partition, runs_.repetition(shared).step, shared);
    }
  }
}

}  // namespace varpulis::pattern
