#include "codec/time_order.h"

#include <algorithm>
#include <vector>

namespace varpulis::codec {
namespace {

double main_share(const StepCounts& steps) {
  return static_cast<double>(std::max(steps.forward, steps.back)) / static_cast<double>(steps.forward + steps.back);
}

std::size_t different_times(std::span<const EventTime> times) {
  std::vector<EventTime> sorted(times.begin(), times.end());
  std::ranges::sort(sorted);
  return static_cast<std::size_t>(std::ranges::unique(sorted).begin() - sorted.begin());
}

}  // namespace

std::optional<double> orderliness(std::span<const EventTime> times) {
  // With these bounds shuffled times pass less than once in fifty from six rows on.
  static constexpr std::uint64_t steps_of_runs_min = 10;
  static constexpr double share_of_steps_min = 0.8, share_of_pairs_min = 0.9;
  if (different_times(times) < 3) return std::nullopt;
  StepCounts steps;
  for (std::size_t i = 1; i < times.size(); ++i) steps.add(times[i - 1], times[i]);
  const double share = main_share(steps);
  if (steps.forward + steps.back >= steps_of_runs_min && share >= share_of_steps_min) return share;
  StepCounts pairs;
  for (std::size_t i = 0; i < times.size(); ++i) {
    for (std::size_t later = i + 1; later < times.size(); ++later) pairs.add(times[i], times[later]);
  }
  return main_share(pairs) >= share_of_pairs_min ? std::optional(share) : std::nullopt;
}

}  // namespace varpulis::codec
