// The memory of runs: reservation, prefetching and accounting.
#include "pattern/runs/runs.h"

namespace varpulis::pattern {

void Runs::reserve(std::size_t runs) {
  // Without spare capacity, the first new run would copy every array.
  const std::size_t capacity = 2 * runs;
  runs_.reserve(capacity);
  captured_.reserve(capacity * program_.slots);
  progress_.reserve(capacity * program_.sequences.size());
  last_of_step_.reserve(capacity * program_.steps.size());
  values_.reserve(capacity * program_.values.size());
  elements_.reserve(capacity);
  for (Table& table : tables_) {
    table.links.reserve(capacity);
    table.key_of_run.reserve(capacity);
  }
}

/// Each loop follows one level of indirection for all events, so that their cache misses overlap.
void Runs::prefetch(std::uint32_t begin, std::uint32_t end, const Events& events) {
  for (std::uint32_t item = 0; item < tables_.size(); ++item) {
    const Table& table = tables_[item];
    if (table.first.allocated().empty() || (table.width == 0 && events.partitions == nullptr)) continue;
    prefetched_.clear();
    for (std::uint32_t event = begin; event < end; ++event) {
      if (events.items[event] == 0) continue;
      prefetched_.push_back(list_for(item, event, events.partitions == nullptr ? 0 : events.partitions[event], events));
      __builtin_prefetch(&table.first[prefetched_.back()]);
    }
    for (std::uint32_t& list : prefetched_) list = table.first[list];
    std::erase(prefetched_, none);
    for (const std::uint32_t id : prefetched_) {
      __builtin_prefetch(&runs_[id]);
      __builtin_prefetch(&table.links[id]);
      __builtin_prefetch(&progress(id, 0));
      __builtin_prefetch(&last_of_step_[id * program_.steps.size()]);
      if (program_.slots > 0) __builtin_prefetch(captured(id).data());
    }
    for (const std::uint32_t id : prefetched_) {
      const Run& own = runs_[id];
      __builtin_prefetch(&table.links[table.links[id].previous]);
      if (own.first != none) __builtin_prefetch(&elements_[own.first]);
      if (own.older != none) __builtin_prefetch(&runs_[own.older]);
      if (own.newer != none) __builtin_prefetch(&runs_[own.newer]);
    }
  }
}

std::uint64_t Runs::bytes_of_run(const Program& program) {
  // These weights decide which runs are evicted, so they do not follow the layout of a run.
  constexpr std::uint64_t base_bytes = 72, slot_bytes = 16, sequence_bytes = 16, step_bytes = 4, link_bytes = 12;
  return base_bytes + program.slots * slot_bytes + program.sequences.size() * sequence_bytes +
         program.steps.size() * step_bytes + (program.items() + 1) * link_bytes +
         program.values.size() * sizeof(SequenceState);
}

std::uint64_t Runs::bytes() const {
  using data::allocation_bytes;
  using data::array_bytes;
  using data::owned_bytes;
  const auto deep_bytes = [](const auto& array, const auto& owned_by) {
    return array_bytes(array) + data::sampled_bytes(array.size(), [&](std::size_t i) { return owned_by(array[i]); });
  };
  std::uint64_t total = array_bytes(runs_) + array_bytes(captured_) + owned_bytes(captured_) + array_bytes(progress_) +
                        array_bytes(last_of_step_) + array_bytes(elements_) + array_bytes(ending_repetitions_) +
                        sharing_.bytes() + blocked_.bytes() + root_offsets_.bytes() + spellings_.bytes() +
                        owned_bytes(spellings_.allocated()) + partitions_.resident_bytes();
  for (const Table& table : tables_) {
    // A key shares its strings with the partition and the captured values, which are counted above.
    const std::uint64_t shared = data::sampled_bytes(table.keys.id_end(), [&](std::size_t i) {
      const auto id = static_cast<std::uint32_t>(i);
      return table.keys.holds(id) ? owned_bytes(table.keys.key(id)) : 0;
    });
    total += std::max(table.keys.resident_bytes(), shared) - shared + table.first.bytes() + table.lists.bytes() +
             table.links.bytes() + table.key_of_run.bytes() + table.places.bytes() +
             (table.probes ? table.probes->bytes() : 0);
  }
  total += deep_bytes(values_, [](const SequenceState& each) { return each.heap_bytes(); });
  total += deep_bytes(orders_, [](const RunsByLimit& each) { return each.bytes(); });
  total += deep_bytes(shares_, [](const Share& each) { return array_bytes(each.results); });
  total += deep_bytes(backlogs_, [](const Backlog& each) {
    return allocation_bytes(each.events.bytes()) + allocation_bytes(each.begins.bytes());
  });
  total += deep_bytes(repetitions_, [](const Repetition& each) {
    constexpr std::uint64_t suffix_object_bytes = 160;  // typical, with its wrapper
    std::uint64_t own = allocation_bytes(each.elements.bytes()) + allocation_bytes(each.begins.bytes()) +
                        allocation_bytes(each.waiting.bytes()) + allocation_bytes(each.spellings.bytes()) +
                        array_bytes(each.captured) + owned_bytes(each.captured) + array_bytes(each.values);
    if (!each.spellings.empty()) own += each.spellings.size() * owned_bytes(each.spellings.front());
    for (const std::unique_ptr<SuffixValue>& suffix : each.values) {
      if (suffix) own += suffix_object_bytes + allocation_bytes(suffix->bytes());
    }
    return own;
  });
  return total;
}

}  // namespace varpulis::pattern
