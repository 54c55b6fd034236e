// How runs end: by an event that they do not take, at their deadline, at the end of input, and because a match drops them.
#include <algorithm>

#include "pattern/bound.h"
#include "pattern/runs/matcher.h"

namespace varpulis::pattern {

// ---- Matches that come out when a run ends, and what they drop ----

/// `.skip(past_last)`: the partition's other runs, which began before the match ended.
void Matcher::drop_others(std::uint32_t partition, std::uint32_t matched, Events& events) {
  for (std::uint32_t run = runs_.first_of_partition(partition); run != none;) {
    const std::uint32_t next = runs_.next(run, runs_.all_runs());
    if (run != matched) end(run, RunObserver::End::superseded, events);
    run = next;
  }
}

/// The run comes out because it ends, not by an event that it takes.
void Matcher::come_out(std::uint32_t run, std::int64_t time, RunObserver::End why, Events& events, Matches& matches) {
  const std::uint32_t partition = runs_.run(run).partition;
  report(run, time, events, matches);
  if (program_.skip == Skip::to_next) {
    note_first(run);
    drop_same_first(partition, events);
    matched_firsts_.pop_back();
  }
  end(run, why, events);
  if (program_.skip == Skip::past_last) drop_others(partition, none, events);
  if (skips_to_step()) drop_begun_before(partition, none, events);
}

/// `.skip(to_first(b))` and `.skip(to_last(b))`: the position of that event; 0 if the match has none of step b.
std::uint64_t Matcher::position_to_skip_to(std::uint32_t run) {
  if (runs_.last_of(run, program_.skip_step) == none) return 0;
  if (program_.skip == Skip::to_last) return runs_.element(runs_.last_of(run, program_.skip_step)).position;
  runs_.elements_of(run, program_.skip_step, elements_);
  return runs_.element(elements_.front()).position;
}

void Matcher::drop_begun_before(std::uint32_t partition, std::uint32_t matched, Events& events) {
  for (std::uint32_t run = runs_.first_of_partition(partition); run != none;) {
    const std::uint32_t next = runs_.next(run, runs_.all_runs());
    if (program_.fast_paths && sliding_ == Sliding::no && runs_.position_of(run) >= skip_from_)
      return;  // so did all newer ones
    if (run != matched && runs_.position_of(run) < skip_from_) end(run, RunObserver::End::superseded, events);
    run = next;
  }
}

void Matcher::note_first(std::uint32_t run) {
  const Run& own = runs_.run(run);
  matched_firsts_.push_back(
      {.position = runs_.position_of(run), .root = runs_.element(runs_.first_of(run)).root, .serial = own.serial});
}

/// `.skip(to_next)`: the other runs that began with the first event of a match.
void Matcher::drop_same_first(std::uint32_t partition, Events& events) {
  // An event opens one run, so only its siblings and runs that slide can begin with it too.
  if (program_.fast_paths && program_.siblings == Siblings::absent && sliding_ == Sliding::no) return;
  for (std::uint32_t run = runs_.first_of_partition(partition); run != none;) {
    const std::uint32_t next = runs_.next(run, runs_.all_runs());
    const Run& other = runs_.run(run);
    const std::uint64_t root = runs_.element(runs_.first_of(run)).root;
    bool ends = false, matched = false;
    for (const MatchedFirst& first : matched_firsts_) {
      matched = matched || first.serial == other.serial;
      ends = ends || (first.position == runs_.position_of(run) && first.root == root);
    }
    if (ends && !matched) end(run, RunObserver::End::superseded, events);
    run = next;
  }
}

/// Whether the run comes out with the next event of its partition that it does not take.
bool Matcher::comes_out_if_passed_over(std::uint32_t run) const {
  return waits_for_end_ && runs_.progress(run, 0).current + 1 == only_sequence().steps.size() && is_complete(run);
}

/// Whether something comes of the run at its deadline, and the event, which it did not take, is later than that.
bool Matcher::is_due_later(std::uint32_t run, std::uint32_t event, const Events& events) const {
  if (!expiry_matters_ || !is_over(run, events.times[event])) return false;
  return is_complete(run) ? awaits_absence() : program_.reports_timeouts;
}

/// What becomes of a run that did not take an event of its partition.
void Matcher::pass_over(std::uint32_t run, std::uint32_t event, Events& events, Matches& matches) {
  if (is_due_later(run, event, events)) return;
  const Progress& at = runs_.progress(run, 0);
  const Sequence& order = only_sequence();
  const bool at_last = at.current + 1 == order.steps.size();
  if (comes_out_if_passed_over(run)) {
    come_out(run, runs_.element(runs_.last_of(run)).time, RunObserver::End::completed, events, matches);
  } else if (program_.strict && waits_for_end_ && is_complete(run)) {
    come_out(run, runs_.element(runs_.last_of(run)).time, RunObserver::End::broken, events, matches);
  } else if (program_.strict) {
    end(run, RunObserver::End::broken, events);
  } else if (at_last && last_repeats_ && order.absent.empty() &&
             (program_.single ||
              (program_.steps[order.steps.back()].refers_to_itself && one_run_ && refers_to_itself_))) {
    end(run, RunObserver::End::broken, events);
  } else if (replaces_anchor_ && at.current == 0 && (events.items[event] >> order.steps[0] & 1U) != 0) {
    // An event that would open a run takes the place of an anchor that nothing has followed.
    const std::uint32_t fresh = runs_.open(runs_.run(run).partition);
    if (fits(fresh, order.steps[0], event, events)) {
      end(run, RunObserver::End::replaced, events);
      runs_.close(fresh, events);
      open(event, false, events, matches);
    } else {
      runs_.close(fresh, events);
    }
  }
}

// ---- Time ----

void Matcher::enter_expiry(std::uint32_t run) {
  if (!program_.within) return;
  if (has_computed_limit() ? computed_limit_of(run) == INT64_MAX
                           : sliding_ == Sliding::no && runs_.mark_chronological(run))
    return;
  const Run& opened = runs_.run(run);
  expiries_.push(
      {.time = has_computed_limit() ? computed_deadline_of(run) : deadline_of(runs_.start_of(run), *program_.within),
       .serial = opened.serial,
       .first = static_cast<std::int64_t>(runs_.position_of(run)),
       .slot = run});
}

std::optional<Matcher::Expiry> Matcher::next_expiry() {
  const std::int64_t deadline = earliest_expiry();
  if (expiries_.empty() && runs_.first_chronological() == none) return std::nullopt;
  const std::uint32_t run = is_chronological_next() ? runs_.first_chronological() : expiries_.front().slot;
  const std::uint32_t partition = runs_.run(run).partition;
  const std::uint64_t position =
      runs_.position_of(sliding_ == Sliding::apart ? runs_.first_of_partition(partition) : run);
  return Expiry{.deadline = deadline, .position = position, .partition = partition};
}

void Matcher::expire(Events& events, Matches& matches) {
  event_ = none;
  if (is_chronological_next())
    return expire_run(runs_.first_chronological(), chronological_deadline(), events, matches);
  const data::DeadlineQueue::Entry front = expiries_.front();
  expiries_.pop();
  if (sliding_ == Sliding::apart) return expire_apart(front.slot, front.time, events, matches);
  if (is_over_at(front)) expire_run(front.slot, front.time, events, matches);
}

std::uint32_t Matcher::first_to_expire(std::uint32_t partition) const {
  std::uint32_t run = runs_.first_of_partition(partition);
  while (run != none && runs_.run(run).is_past) run = runs_.next(run, runs_.all_runs());
  for (std::uint32_t other = run; has_computed_limit() && other != none; other = runs_.next(other, runs_.all_runs())) {
    if (computed_deadline_of(other) < computed_deadline_of(run)) run = other;
  }
  return run;
}

std::int64_t Matcher::deadline_of_run(std::uint32_t run) const {
  if (has_computed_limit()) return computed_deadline_of(run);
  return deadline_of(sliding_ == Sliding::whole ? runs_.next_start(run) : runs_.start_of(run), *program_.within);
}

std::optional<Matcher::Expiry> Matcher::next_expiry_of(std::uint32_t partition) {
  const std::uint32_t run = program_.within ? first_to_expire(partition) : none;
  if (run == none) return std::nullopt;
  return Expiry{.deadline = deadline_of_run(run),
                .position = runs_.position_of(has_computed_limit() ? run : runs_.first_of_partition(partition)),
                .partition = partition};
}

void Matcher::expire_in(std::uint32_t partition, Events& events, Matches& matches) {
  event_ = none;
  const std::uint32_t run = first_to_expire(partition);
  const std::int64_t deadline = deadline_of_run(run);
  if (sliding_ == Sliding::apart) return expire_apart(run, deadline, events, matches);
  // A sliding run that goes on keeps its entry in the queue, which is_due_then() corrects.
  if (sliding_ == Sliding::whole && runs_.pass(run, deadline, *program_.within)) return;
  expire_run(run, deadline, events, matches);
}

void Matcher::compact_expiries() {
  constexpr std::size_t tolerated = 4096;
  if (expiries_.size() <= 2 * std::size_t{runs_.size()} + tolerated) return;
  data::DeadlineQueue open;
  expiries_.for_each([&](const data::DeadlineQueue::Entry& each) {
    if (is_open(each)) open.push(each);
  });
  expiries_ = std::move(open);
}

void Matcher::expire_run(std::uint32_t run, std::int64_t deadline, Events& events, Matches& matches) {
  note_expired(run, deadline);
  const bool absence = awaits_absence();
  if ((absence || waits_for_end_) && is_complete(run)) {
    come_out(run, absence ? deadline : runs_.element(runs_.last_of(run)).time, RunObserver::End::expired, events,
             matches);
    return;
  }
  if (!is_complete(run)) ++timed_out_;
  if (program_.reports_timeouts && !is_complete(run)) matches.timed_out(view(run, deadline, events));
  end(run, RunObserver::End::expired, events);
}

bool Matcher::finish(std::uint32_t run, Events& events, Matches& matches) {
  if (!runs_.run(run).live) return true;  // a match that came out before has dropped it
  event_ = none;
  if (sliding_ == Sliding::apart) return end_together(runs_.run(run).partition, std::nullopt, RunObserver::End::finished, events, matches);
  const bool comes_out = comes_out_at_end(run);
  if (comes_out) come_out(run, runs_.element(runs_.last_of(run)).time, RunObserver::End::finished, events, matches);
  else end(run, RunObserver::End::finished, events);
  return comes_out;
}

bool Matcher::evict(Events& events) {
  if (runs_.oldest() == none) return false;
  event_ = none;
  end(runs_.oldest(), RunObserver::End::evicted, events);
  return true;
}

bool Matcher::comes_out_at_end(std::uint32_t run) const {
  return is_sequence_ && waits_for_end_ && only_sequence().absent.empty() && is_complete(run);
}

/// The time of the last event that something holds, INT64_MAX if nothing will come of it: of runs that take events for themselves (even slots) and of
/// those that share a repetition (odd ones).
std::int64_t Matcher::held_by(std::uint32_t slot) const {
  if (slot % 2 == 0) {
    if (slot / 2 >= runs_.id_end()) return INT64_MAX;
    const Run& run = runs_.run(slot / 2);
    return run.live && runs_.repetition_of(slot / 2) == none && is_complete(slot / 2)
               ? runs_.element(runs_.last_of(slot / 2)).time
               : INT64_MAX;
  }
  if (slot / 2 >= runs_.repetition_end()) return INT64_MAX;
  const Repetition& shared = runs_.repetition(slot / 2);
  std::uint32_t run = shared.first;
  while (run != none && !is_complete(run)) run = runs_.next(run, shared.step);
  return run == none ? INT64_MAX : runs_.element(shared.elements.back()).time;
}

std::int64_t Matcher::output_time_lower_bound() {
  if (!waits_for_end_) return INT64_MAX;
  return held_.smallest(2 * std::max(runs_.id_end(), runs_.repetition_end()), [this](std::uint32_t slot) { return held_by(slot); });
}

}  // namespace varpulis::pattern
