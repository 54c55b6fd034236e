// Events of repeated steps that runs read later.
#include "pattern/runs/backlog.h"

#include "pattern/runs/runs.h"

namespace varpulis::pattern {

std::uint32_t Runs::make_backlog(std::uint32_t step, std::uint32_t list) {
  std::uint32_t id = 0;
  if (free_backlogs_.empty()) {
    id = static_cast<std::uint32_t>(backlogs_.size());
    backlogs_.emplace_back();
  } else {
    id = free_backlogs_.back();
    free_backlogs_.pop_back();
  }
  backlogs_[id] = {.step = step, .list = list, .live = true};
  if (list != none) tables_[step].lists.edit(list).backlog = id;
  return id;
}

void Runs::read_later(std::uint32_t run, std::uint32_t step) {
  const std::uint32_t list = list_of(run, step);
  if (list == none) return;
  const List& own = tables_[step].lists[list];
  if (!own.is_long && own.backlog == none) return;
  const std::uint32_t id = own.backlog != none ? own.backlog : make_backlog(step, list);
  stop_waiting(run, step);
  Backlog& backlog = backlogs_[id];
  const std::uint64_t from = backlog.events.end();
  if (backlog.begins.empty() || backlog.begins.back().from != from) backlog.begins.push_back({.from = from, .shares = 0});
  ++backlog.begins.back().shares;
  sharing_.edit(run).backlog = id;
  sharing_.edit(run).unread = from;
}

void Runs::add_to_backlog(std::uint32_t step, std::uint32_t event, std::uint32_t partition, Events& events) {
  const std::uint32_t list = list_for(step, event, partition, events);
  const std::uint32_t id = list == none ? none : tables_[step].lists[list].backlog;
  if (id == none) return;
  const std::uint32_t element = new_element();
  store(element, {.row = events.keep_to_compare(event),
                  .step = step,
                  .time = events.times[event],
                  .root = events.roots[event],
                  .position = events.positions[event]});
  if (elements_[element].row != none) recent_.push_back(element);
  add(backlogs_[id], {.element = element, .number = program_.steps[step].condition.limit ? number_of(step, event, events) : 0});
  backlogs_[id].event = event_;
}

void Runs::add(Backlog& to, const Backlog::Noted& event) {
  to.ascends = to.ascends && (to.events.empty() || elements_[to.events.back().element].time <= elements_[event.element].time);
  to.events.push_back(event);
}

void Runs::take_noted(std::uint32_t run, std::uint32_t from_backlog, Events& events) {
  const Element taken = this->element(from_backlog);
  if (taken.row != none) events.add_reference(taken.row);
  for (const std::uint32_t slot : program_.steps[taken.step].slots) captured(run)[slot] = events.slot_of_kept(slot, taken.row);
  const std::uint32_t element = restore_element(run, taken, events);
  if (taken.row != none) recent_.push_back(element);
}

/// A run that read from a place on does so no more. What no run has to read is let go of.
void Runs::end_reading(std::uint32_t id, std::uint64_t from, Events& events) {
  Backlog& backlog = backlogs_[id];
  std::uint64_t low = backlog.begins.begin(), high = backlog.begins.end();
  while (high - low > 1) {
    const std::uint64_t middle = low + (high - low) / 2;
    (backlog.begins[middle].from <= from ? low : high) = middle;
  }
  --backlog.begins[low].shares;
  while (!backlog.begins.empty() && backlog.begins.front().shares == 0) backlog.begins.pop_front();
  const std::uint64_t begin = backlog.begins.empty() ? backlog.events.end() : backlog.begins.front().from;
  for (std::uint64_t at = backlog.events.begin(); at < begin; ++at) free_element(backlog.events[at].element, events);
  backlog.events.cut(begin);
  if (!backlog.begins.empty()) return;
  const std::uint32_t step = backlog.step, list = backlog.list;
  backlog = {};
  free_backlogs_.push_back(id);
  if (list == none) return;
  tables_[step].lists.edit(list).backlog = none;
  forget_unused(step, list);
}

}  // namespace varpulis::pattern
