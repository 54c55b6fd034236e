// The one run of a partition that goes on when its first events are too old (docs/reference/semantics.md#sliding-runs). Where a run that began later
// may take other events than the first one, it is followed beside it: the first run that is in time is the one that matches, the others only hold
// what they would.
#include <algorithm>

#include "pattern/bound.h"
#include "pattern/runs/matcher.h"

namespace varpulis::pattern {

// ---- What is left of a run is what a later one would hold ----

/// False: nothing is left of the run for the event at hand, and it has ended.
bool Matcher::leave_out_older(std::uint32_t run, Events& events, Matches& matches) {
  if (!program_.within || runs_.leave_out_older(run, time_, *program_.within)) return true;
  if (!is_complete(run)) ++timed_out_;
  if (comes_out_at_end(run)) come_out(run, runs_.element(runs_.last_of(run)).time, RunObserver::End::expired, events, matches);
  else end(run, RunObserver::End::expired, events);
  return false;
}

bool Matcher::goes_on_from_next(std::uint32_t run) const {
  return sliding_ == Sliding::whole && only_sequence().steps.size() == 1 && !program_.single && program_.skip != Skip::past_last && runs_.events_of(run) > 1;
}

/// A run has one entry, with the deadline of the first event that is in time. That may have left since.
bool Matcher::is_due_then(const data::DeadlineQueue::Entry& expiry) {
  if (sliding_ != Sliding::whole) return true;
  data::DeadlineQueue::Entry next = expiry;
  next.time = deadline_of(runs_.next_start(expiry.slot), *program_.within);
  if (next.time <= expiry.time) return true;
  expiries_.push(next);
  return false;
}

/// At a deadline the events that have reached it are too old. False: others are left, and the run goes on.
bool Matcher::is_over_at(const data::DeadlineQueue::Entry& expiry) {
  if (sliding_ != Sliding::whole || !runs_.pass(expiry.slot, expiry.time, *program_.within)) return true;
  data::DeadlineQueue::Entry next = expiry;
  next.time = deadline_of(runs_.next_start(expiry.slot), *program_.within);
  expiries_.push(next);
  return false;
}

std::int64_t Matcher::start_for(std::uint32_t run, std::int64_t time) const {
  return sliding_ == Sliding::whole && program_.within ? runs_.start_at(run, time, *program_.within)
                                                       : runs_.start_of(run);
}

// ---- Runs beside the one that matches ----

std::uint32_t Matcher::first_in_time(std::uint32_t partition) const {
  std::uint32_t run = runs_.first_of_partition(partition);
  while (run != none && (runs_.run(run).is_past ||
                         (program_.within && is_longer_than(runs_.start_of(run), time_, *program_.within)))) {
    run = runs_.next(run, runs_.all_runs());
  }
  return run;
}

void Matcher::end_all(std::uint32_t partition, RunObserver::End why, Events& events) {
  for (std::uint32_t run = runs_.first_of_partition(partition); run != none; run = runs_.first_of_partition(partition)) end(run, why, events);
}

/// What the partition's runs have is shown as the first of them last was: then all of them end.
bool Matcher::end_together(std::uint32_t partition, std::optional<std::int64_t> deadline, RunObserver::End why, Events& events, Matches& matches) {
  const std::uint32_t shown = runs_.first_of_partition(partition);
  const bool comes_out = comes_out_at_end(shown);
  if (why == RunObserver::End::expired && !is_complete(shown)) ++timed_out_;
  if (comes_out) come_out(shown, runs_.element(runs_.last_of(shown)).time, why, events, matches);
  else if (deadline && program_.reports_timeouts && !is_complete(shown)) matches.timed_out(view(shown, *deadline, events));
  end_all(partition, why, events);
  return comes_out;
}

/// The event begins a run of its own, beside those that took it.
void Matcher::follow_from(std::uint32_t event, std::uint32_t partition, Events& events) {
  const std::uint32_t run = runs_.open(partition);
  const std::uint32_t step = only_sequence().steps.front();
  runs_.take(run, step, event, events);
  runs_.progress(run, 0) = {.current = 0, .taken = 1};
  if (observer_ != nullptr) {
    observer_->opened(run, event);
    observer_->took(run, step, event);
  }
  enter_expiry(run);
  update_waiting(run);
}

void Matcher::take_apart(std::uint32_t event, std::uint32_t partition, Events& events, Matches& matches) {
  matched_firsts_.clear();
  const std::uint32_t run = first_in_time(partition);
  if (run == none && runs_.first_of_partition(partition) != none) end_together(partition, std::nullopt, RunObserver::End::expired, events, matches);
  collect(event, events);
  const std::uint32_t newest = runs_.last_of_partition(partition);
  std::uint32_t place = none;  // that took it in the run that matches
  bool begins = false;
  std::erase_if(candidates_, [&](std::uint32_t each) {
    const std::uint32_t taken_by = holds_sibling(each, event, events) ? none : offer(each, 0, event, events);
    if (each == run) place = taken_by;
    begins = begins || (each == newest && taken_by == 0);
    return taken_by == none || each == run;
  });
  if (begins) follow_from(event, partition, events);
  bool completed = false;
  if (run != none) {
    if (place == none) {
      pass_over_apart(partition, event, events, matches);
    } else {
      while (runs_.first_of_partition(partition) != run) end(runs_.first_of_partition(partition), RunObserver::End::expired, events);
      const std::uint64_t serial = runs_.run(run).serial;
      const bool matched = after_taking(run, place, events.times[event], events, matches);
      const bool has_ended = !runs_.run(run).live || runs_.run(run).serial != serial;
      // A full run goes on from its second event: the next one does.
      const bool next_goes_on = only_sequence().steps.size() == 1 && !program_.single && program_.skip != Skip::past_last;
      completed = has_ended;
      if (has_ended && !next_goes_on) end_all(partition, RunObserver::End::superseded, events);
      if (matched && program_.skip == Skip::past_last) return;
      if (matched && skips_to_step()) drop_begun_before(partition, has_ended ? none : run, events);
    }
  }
  for (const std::uint32_t each : candidates_) {
    if (!runs_.run(each).live) continue;
    if (is_complete(each) && !may_go_on(each)) end(each, RunObserver::End::superseded, events);
    else update_waiting(each);
  }
  if ((events.items[event] & openers_) != 0) open(event, completed, events, matches);
  if (!matched_firsts_.empty()) drop_same_first(partition, events);
}

void Matcher::pass_over_apart(std::uint32_t partition, std::uint32_t event, Events& events, Matches& matches) {
  const std::uint32_t shown = runs_.first_of_partition(partition);
  const bool is_only_one = runs_.next(shown, runs_.all_runs()) == none;
  pass_over(shown, event, events, matches);
  if (!is_only_one && !runs_.run(shown).live) end_all(partition, RunObserver::End::broken, events);
}

/// The run's first event is too old. If it was the first of its partition it is what is shown until the next one takes an event.
void Matcher::expire_apart(std::uint32_t run, std::int64_t deadline, Events& events, Matches& matches) {
  const std::uint32_t partition = runs_.run(run).partition;
  bool is_last = true;
  for (std::uint32_t other = runs_.first_of_partition(partition); other != none && is_last; other = runs_.next(other, runs_.all_runs())) {
    is_last = other == run || runs_.run(other).is_past;
  }
  if (is_last) {
    note_expired(run, deadline);
    end_together(partition, deadline, RunObserver::End::expired, events, matches);
  } else if (run == runs_.first_of_partition(partition) && (waits_for_end_ || program_.reports_timeouts)) {
    runs_.run(run).is_past = true;
    for (std::uint32_t item = 0; item < program_.items(); ++item) runs_.stop_waiting(run, item);
  } else {
    end(run, RunObserver::End::expired, events);
  }
}

}  // namespace varpulis::pattern
