#include "pattern/combinations/triples.h"

#include <algorithm>

#include "data/blocks.h"
#include "pattern/bound.h"

namespace varpulis::pattern {

Triples::Triples(const Program& program) : program_(program) {
  std::ranges::copy(program.sequences.front().steps, steps_.begin());
}

/// Leaves room for `size` events behind them.
void Triples::read_logs(std::span<const CandidateLog> logs, std::uint32_t size) {
  const CandidateLog &firsts = logs[0], &seconds = logs[1];
  firsts_.clear();
  seconds_.clear();
  for (std::size_t at = firsts.begin(); at < firsts.end(); ++at) {
    const auto behind = static_cast<std::uint32_t>(seconds.first_from(firsts[at].serial + 1) - seconds.begin());
    if (firsts[at].may_open) firsts_.push_back({.time = firsts[at].time, .row = firsts[at].row, .behind = behind});
  }
  for (std::size_t at = seconds.begin(); at < seconds.end(); ++at) seconds_.push_back(seconds[at].row);
  firsts_.reserve(firsts_.size() + size + 1);
  seconds_.reserve(seconds_.size() + size + data::block);
  ends_.resize(size);
}

bool Triples::read(std::span<const CandidateLog> logs, const Events& events, std::uint32_t size) {
  read_logs(logs, size);
  First* const firsts = firsts_.data();
  std::uint32_t* const seconds = seconds_.data();
  End* const ends = ends_.data();
  const auto [first_step, second_step, last_step] = steps_;
  const std::int64_t within = program_.within.value_or(INT64_MAX);
  auto first_end = static_cast<std::uint32_t>(firsts_.size()), second_end = static_cast<std::uint32_t>(seconds_.size());
  std::uint32_t first_begin = 0, end_count = 0, most = 0;
  std::uint64_t of_several = 0, fitting = 0, combinations_max = 0;
  for (std::uint32_t event = 0; event < size; ++event) {
    const std::uint64_t items = events.items[event];
    const std::int64_t time = events.times[event];
    of_several |= items & (items - 1);
    fitting += static_cast<std::uint64_t>(items != 0);
    // Each event is written as one of every step, and counts where it fits. So it also ends the search for expired ones.
    firsts[first_end] = {.time = time, .row = events.row_ids[event], .behind = second_end};
    seconds[second_end] = events.row_ids[event];
    const std::int64_t horizon = program_.within && time >= INT64_MIN + within ? time - within : INT64_MIN;
    first_begin += static_cast<std::uint32_t>(firsts[first_begin].time < horizon);
    first_begin += static_cast<std::uint32_t>(firsts[first_begin].time < horizon);
    while (firsts[first_begin].time < horizon) ++first_begin;
    ends[end_count] = {.event = event, .first_begin = first_begin, .first_end = first_end, .second_end = second_end};
    end_count += static_cast<std::uint32_t>(items >> last_step & 1U);
    first_end += static_cast<std::uint32_t>(items >> first_step & 1U);
    second_end += static_cast<std::uint32_t>(items >> second_step & 1U);
    // Without an event of the first step before it, one of the second is no candidate.
    const std::uint32_t live_firsts = first_end - first_begin;
    const std::uint32_t live_seconds =
        (second_end - firsts[first_begin].behind) * static_cast<std::uint32_t>(live_firsts > 0);
    most = std::max(most, live_firsts + live_seconds);
    combinations_max = std::max(combinations_max, std::uint64_t{live_firsts} * live_seconds);
  }
  firsts_.resize(first_end);
  seconds_.resize(second_end);
  ends_.resize(end_count);
  expired_ = first_begin;
  fitting_ = fitting;
  most_ = most;
  constexpr std::uint64_t in_arrays_max = std::uint64_t{1} << 20U;
  if (of_several != 0 || combinations_max > std::min(events.matches_max, in_arrays_max)) return false;
  for (data::Buffer<std::uint32_t>& rows : rows_) rows.resize(combinations_max + data::block);
  first_times_.resize(program_.shows_first_time ? combinations_max + data::block : 0);
  return true;
}

std::optional<std::int64_t> Triples::last_expired() const {
  return expired_ == 0 ? std::nullopt : std::optional(firsts_[expired_ - 1].time);
}

/// Writes the matches of an event; how many they are.
std::size_t Triples::combine(const End& end) {
  const bool shows_second = (program_.shown >> steps_[1] & 1U) != 0, shows_time = program_.shows_first_time;
  std::uint32_t* const first_rows = rows_[0].data();
  std::size_t size = 0;
  for (const First& first : std::span(firsts_).subspan(end.first_begin, end.first_end - end.first_begin)) {
    const std::uint32_t count = end.second_end - first.behind;
    data::fill_blocks(first_rows + size, count, first.row);
    if (shows_second) data::copy_blocks(seconds_.data() + first.behind, count, rows_[1].data() + size);
    if (shows_time) data::fill_blocks(first_times_.data() + size, count, first.time);
    size += count;
  }
  return size;
}

void Triples::tell(const Events& events, Matches& matches, const BeforeMatches& before) {
  std::vector<std::span<const std::uint32_t>> rows(program_.steps.size());
  for (const End& end : ends_) {
    const std::size_t size = combine(end);
    if (size == 0) continue;
    rows[steps_[0]] = {rows_[0].data(), size};
    rows[steps_[1]] = {rows_[1].data(), size};
    rows[steps_[2]] = {events.row_ids + end.event, 1};
    before(end.event);
    matches.match_all({.size = size,
                       .rows = rows,
                       .times = {events.times + end.event, 1},
                       .first_times = {first_times_.data(), first_times_.empty() ? 0 : size},
                       .events = {},
                       .values = {},
                       .keys = {},
                       .partitions = {}});
  }
}

}  // namespace varpulis::pattern
