// Runs whose first events leave when they have become too old. The events of the first step lie in a Repetition of the run's own, which gives the
// values over those that are left.
#include "base/assert.h"
#include "pattern/bound.h"
#include "pattern/runs/runs.h"

namespace varpulis::pattern {

void Runs::slide_in(std::uint32_t step) {
  sliding_step_ = step;
  VARPULIS_ASSERT(!shares(step) && program_.sequences.size() == 1);
}

std::uint32_t Runs::add_to_first_step(std::uint32_t run, const Element& taken, Events& events) {
  std::uint32_t whole = last_of_step_[run * program_.steps.size() + sliding_step_];
  if (whole == none) {
    const std::uint32_t id = make_repetition(sliding_step_, none);
    repetitions_[id].begins.push_back({.from = 0, .shares = 1});
    whole = make_share({.repetition = id, .from = 0, .to = Share::open, .results = {}}, sliding_step_);
    put(run, whole);
    if (runs_[run].first == whole) set_start(run, taken.time, taken.position);
  }
  Repetition& own = repetitions_[shares_[elements_[whole].share].repetition];
  const std::uint32_t element = new_element();
  store(element, taken);
  add_event(own, element, events);
  ++runs_[run].taken;
  return element;
}

void Runs::add_spelling(std::uint32_t run, data::Value key) {
  repetitions_[share_of(run, sliding_step_)->repetition].spellings.push_back(std::move(key));
}

std::int64_t Runs::next_start(std::uint32_t run) const {
  const Share* const own = share_of(run, sliding_step_);
  return own == nullptr ? start_of(run)
                        : elements_[event_at(*own, std::max(repetitions_[own->repetition].in_time, own->from))].time;
}

bool Runs::pass(std::uint32_t run, std::int64_t deadline, std::int64_t within) {
  const Share* const own = share_of(run, sliding_step_);
  if (own == nullptr) return false;
  Repetition& all = repetitions_[own->repetition];
  std::uint64_t at = std::max(all.in_time, own->from);
  while (at < all.elements.end() && deadline_of(elements_[all.elements[at]].time, within) <= deadline) ++at;
  if (at == all.elements.end()) return false;
  all.in_time = at;
  return true;
}

std::int64_t Runs::start_at(std::uint32_t run, std::int64_t time, std::int64_t within) const {
  const Share* const own = share_of(run, sliding_step_);
  if (own == nullptr) return start_of(run);
  std::uint64_t at = std::max(repetitions_[own->repetition].in_time, own->from);
  while (at + 1 < end_of(*own) && is_longer_than(elements_[event_at(*own, at)].time, time, within)) ++at;
  return elements_[event_at(*own, at)].time;
}

bool Runs::leave_out_older(std::uint32_t run, std::int64_t time, std::int64_t within) {
  const Share* const own = share_of(run, sliding_step_);
  if (own == nullptr) return !is_longer_than(start_of(run), time, within);
  const Repetition& all = repetitions_[own->repetition];
  std::uint64_t at = std::max(all.in_time, own->from);
  while (at < all.elements.end() && is_longer_than(elements_[all.elements[at]].time, time, within)) ++at;
  if (at == all.elements.end()) return false;
  if (at != own->from) begin_at(run, at);
  return true;
}

/// The run begins with another one of its first step's events.
void Runs::begin_at(std::uint32_t id, std::uint64_t place) {
  Share& own = shares_[elements_[last_of_step_[id * program_.steps.size() + sliding_step_]].share];
  const auto fewer = static_cast<std::uint32_t>(place - own.from);  // modulo 2^32: it may be more
  own.from = place;
  Run& run = runs_[id];
  run.taken -= fewer;
  if (progress(id, 0).current == 0) progress(id, 0).taken -= fewer;
  const Repetition& all = repetitions_[own.repetition];
  set_start(id, elements_[all.elements[place]].time, elements_[all.elements[place]].position);
  if (program_.shows_partition) set_partition_value(id, all.spellings[place]);
}

void Runs::show_left_out(std::uint32_t run) {
  if (leaves_out(run)) begin_at(run, repetitions_[share_of(run, sliding_step_)->repetition].elements.begin());
}

void Runs::let_go_of_left_out(std::uint32_t run, Events& events) {
  if (!leaves_out(run)) return;
  const Share* const own = share_of(run, sliding_step_);
  Repetition& all = repetitions_[own->repetition];
  for (std::uint64_t at = all.elements.begin(); at < own->from; ++at) free_element(all.elements[at], events);
  all.elements.cut(own->from);
  if (program_.shows_partition) all.spellings.cut(own->from);
  for (const std::unique_ptr<SuffixValue>& value : all.values) {
    if (value) value->cut(own->from);
  }
  all.begins.back().from = own->from;
}

void Runs::leave_out_first(std::uint32_t run) {
  const Share* const own = share_of(run, sliding_step_);
  VARPULIS_ASSERT(own != nullptr && own->from + 1 < end_of(*own));
  begin_at(run, own->from + 1);
}

}  // namespace varpulis::pattern
