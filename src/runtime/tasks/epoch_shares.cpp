#include "runtime/tasks/epoch_shares.h"

#include <algorithm>

#include "runtime/tasks/messages.h"

namespace varpulis::runtime {

EpochShares::EpochShares(const std::vector<std::vector<data::Rows>>& raw, std::uint32_t positions)
    : positions_(raw.size()), oldest_(raw.size()) {
  task_of_.resize(positions, no_task);
  for (std::uint32_t task = 0; task < raw.size(); ++task) {
    EventTime oldest = EventTime::max();
    std::size_t events = 0;
    for (const data::Rows& rows : raw[task]) {
      events += rows.size();
      for (std::size_t i = 0; i < rows.size(); ++i) {
        task_of_[rows.position(i)] = task;
        oldest = std::min(oldest, rows.time(i));
      }
    }
    oldest_[task] = oldest;
    positions_[task].reserve(events);
  }
  for (std::uint32_t p = 0; p < positions; ++p) {
    if (task_of_[p] != no_task) positions_[task_of_[p]].push_back(p);
  }
}

std::vector<Produced> EpochShares::divide(const Produced& produced) const {
  std::vector<Produced> shares(positions_.size());
  for (const auto part : produced_parts) {
    const data::Rows& rows = produced.*part;
    if (rows.empty()) continue;
    std::vector<data::Buffer<std::uint32_t>> selected(shares.size());
    for (std::size_t i = 0; i < rows.size(); ++i) selected[task_of_[rows.position(i)]].push_back(rows.row(i));
    for (std::size_t task = 0; task < shares.size(); ++task) {
      shares[task].*part = rows;
      (shares[task].*part).selection = data::Selection::of(std::move(selected[task]));
    }
  }
  return shares;
}

std::vector<std::vector<catalog::TimeStep>> EpochShares::thin(catalog::TimeSteps steps,
                                                              std::span<const EventTime> first_deadline) const {
  std::vector<std::vector<catalog::TimeStep>> shares(positions_.size());
  if (steps.empty()) return shares;
  data::Buffer<std::uint32_t> reached;  // by position: the number of steps up to it
  reached.reserve(task_of_.size());
  for (std::uint32_t s = 0; s < steps.size(); ++s) reached.resize(steps[s].position, s);
  reached.resize(task_of_.size(), static_cast<std::uint32_t>(steps.size()));
  for (std::size_t task = 0; task < shares.size(); ++task) {
    const auto exact =
        std::ranges::lower_bound(steps.begin(), steps.end() - 1, first_deadline[task], {}, &catalog::TimeStep::time);
    shares[task].reserve(
        std::min(steps.size(), positions_[task].size() + static_cast<std::size_t>(steps.end() - exact)));
    std::uint32_t taken = 0;
    for (const std::uint32_t position : positions_[task]) {
      if (position >= exact->position) break;
      if (std::exchange(taken, reached[position]) != reached[position]) shares[task].push_back(steps[taken - 1]);
    }
    shares[task].insert(shares[task].end(), exact, steps.end());
  }
  return shares;
}

std::vector<data::Rows> EpochShares::latest_foreign(std::span<const data::Rows> published) const {
  constexpr std::int64_t none = EventTime::min().ns;
  data::Buffer<std::int64_t> times;
  times.resize(task_of_.size(), none);
  for (const data::Rows& rows : published) {
    for (std::size_t i = 0; i < rows.size(); ++i)
      times[rows.position(i)] = std::max(times[rows.position(i)], rows.time(i).ns);
  }
  std::vector<data::Rows> shares;
  std::vector<catalog::TimeStep> latest;
  for (const data::Buffer<std::uint32_t>& own : positions_) {
    latest.clear();
    std::uint32_t begin = 0;
    for (std::size_t i = 0; i <= own.size(); ++i) {
      const auto end = static_cast<std::uint32_t>(i < own.size() ? own[i] : times.size());
      std::int64_t time = none;
      for (std::uint32_t p = begin; p < end; ++p) time = std::max(time, times[p]);
      if (time != none) latest.push_back({.position = begin, .time = {time}});
      begin = end + 1;
    }
    shares.push_back(rows_of_steps(latest));
  }
  return shares;
}

}  // namespace varpulis::runtime
