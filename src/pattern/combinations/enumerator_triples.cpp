// The way of an Enumerator through Triples: matches are found for the whole epoch, and only the events that are still
// candidates at its end are kept.
#include <algorithm>

#include "pattern/bound.h"
#include "pattern/combinations/enumerator.h"

namespace varpulis::pattern {

bool Enumerator::take_triples(std::uint32_t size, Events& events, Matches& matches,
                              const Triples::BeforeMatches& before) {
  const std::span<const CandidateLog> logs = logs_;
  const auto is_ordered = [&](const CandidateLog& own) {
    return own.empty() || own[own.begin()].serial >= ordered_from_;
  };
  // Reading the candidates must not cost more than the events do.
  if (size == 0 || candidates_ > size || events.times[0] < latest_time_ || !std::ranges::all_of(logs, is_ordered))
    return false;
  if (!matches.takes_arrays() || !triples_->read(logs, events, size)) return false;
  triples_->tell(events, matches, before);
  most_ = std::max(most_, triples_->most());

  const std::int64_t now = events.times[size - 1];
  while (!expiries_.empty() && expiries_.front().time < now) expire(events, matches);
  if (const std::optional<std::int64_t> time = triples_->last_expired()) {
    expired_.add(deadline_of(*time, *program_.within), [] { return data::Value(); });
  }
  const auto is_over = [&](std::int64_t time) {
    return program_.within && is_longer_than(time, now, *program_.within);
  };
  const auto first =
      static_cast<std::uint32_t>(std::partition_point(events.times, events.times + size, is_over) - events.times);
  serial_ +=
      triples_->fitting() - static_cast<std::uint64_t>(std::count_if(events.items + first, events.items + size,
                                                                     [](std::uint64_t items) { return items != 0; }));
  for (std::uint32_t event = first; event < size; ++event) {
    if ((events.items[event] >> places_[steps_ - 1].item & 1U) != 0) ++serial_;
    else if (events.items[event] != 0) take(event, events.times[event], events, matches);
  }
  latest_time_ = now;
  // What counts combinations has not seen the candidates that came and went.
  counts_.clear();
  return true;
}

}  // namespace varpulis::pattern
