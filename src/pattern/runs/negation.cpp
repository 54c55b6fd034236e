// `NOT A` between steps, behind the last one, and `.not(A)`: which runs an event of a negation ends, and which of their ways on it bars.
#include "pattern/runs/matcher.h"

#include <algorithm>
#include <bit>

namespace varpulis::pattern {

void Matcher::negate(std::uint32_t run, std::uint32_t negation, std::uint32_t event, Events& events) {
  if (is_over(run, events.times[event])) return;
  runs_.refresh(run);
  if (!condition_holds(run, program_.item_of_negation(negation), event, events)) return;
  bool ends = std::ranges::find(program_.cancels, negation) != program_.cancels.end() ||
              std::ranges::find(program_.absent, negation) != program_.absent.end();
  for (std::uint32_t s = 0; s < program_.sequences.size() && !ends; ++s) {
    const Sequence& order = program_.sequences[s];
    if (order.steps.empty()) {
      ends = ends_between_parts(run, order, negation);
      continue;
    }
    if (is_passed(run, s)) continue;
    const Progress& at = runs_.progress(run, s);
    ends = std::ranges::find(order.absent, negation) != order.absent.end();
    for (std::size_t g = 0; g < order.gaps.size() && !ends; ++g) {
      const Gap& gap = order.gaps[g];
      if (gap.negation != negation || (at.current != none && at.current > gap.after)) continue;
      const Step* current = at.current == none ? nullptr : &program_.steps[order.steps[at.current]];
      // Beside a step that can take another event only the way on is barred; else nothing can come any more.
      if (at.current == gap.after && at.taken >= current->max) {
        ends = true;
      } else {
        runs_.set_blocked(run, s, runs_.blocked(run, s) | std::uint64_t{1} << g);
      }
    }
  }
  if (!ends) return;
  const std::uint32_t partition = runs_.run(run).partition;
  if (sliding_ == Sliding::apart && run == first_in_time(partition)) end_all(partition, RunObserver::End::cancelled, events);
  else end(run, RunObserver::End::cancelled, events);
}

void Matcher::take_negations(std::uint32_t event, Events& events) {
  event_ = event;
  time_ = events.times[event];
  negate(event, events);
}

void Matcher::negate(std::uint32_t event, Events& events) {
  for (std::uint64_t bits = events.items[event] & negation_bits_; bits != 0; bits &= bits - 1) {
    const auto item = static_cast<std::uint32_t>(std::countr_zero(bits));
    const std::uint32_t negation = item - static_cast<std::uint32_t>(program_.steps.size());
    const auto each = [&](std::uint32_t first, std::uint32_t list_item) {
      if (sliding_ == Sliding::apart) {  // the first run ends all others with it
        candidates_.clear();
        for (std::uint32_t run = first; run != none; run = runs_.next(run, list_item)) candidates_.push_back(run);
        for (const std::uint32_t run : candidates_) {
          if (runs_.run(run).live) negate(run, negation, event, events);
        }
        return;
      }
      for (std::uint32_t run = first; run != none;) {
        const std::uint32_t next = runs_.next(run, list_item);
        negate(run, negation, event, events);
        run = next;
      }
    };
    // An event without the key concerns all partitions.
    if (program_.partitioned && events.partition_column->is_missing(event)) {
      for (const std::uint32_t run : runs_.in_order()) {
        if (runs_.run(run).live && !runs_.run(run).is_past) negate(run, negation, event, events);
      }
      continue;
    }
    const std::uint32_t partition = events.partitions == nullptr ? 0 : events.partitions[event];
    if (const std::vector<std::uint32_t>* const found = runs_.probed(item, event, partition, events)) {
      for (const std::uint32_t run : *found) {
        if (runs_.run(run).live) negate(run, negation, event, events);
      }
    } else {
      each(runs_.first_waiting(item, event, partition, events), item);
    }
  }
}

}  // namespace varpulis::pattern
