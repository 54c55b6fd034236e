#include "chaos/coverage.h"

#include "chaos/lots.h"

namespace varpulis::chaos {

Coverage coverage_of(const Disturbance& disturbance, const std::vector<bool>& tried) {
  const Aim& aim = *disturbance.aim;
  const bool restarts = disturbance.fault == Fault::restart;
  Coverage coverage{.rounds_needed = rounds_for_share(disturbance.share)};
  for (std::size_t position = restarts ? 1 : 0; position < aim.targets.size(); ++position) {
    const Target& target = aim.targets[position];
    const std::uint64_t hit = tried[position] ? 1 : 0;
    if (target.is_event) {
      ++coverage.events;
      coverage.events_tried += hit;
    }
    if (restarts ? target.restart_group != 0 : target.is_event && target.evidence != Target::Evidence::none) {
      ++coverage.targets;
      coverage.targets_tried += hit;
    }
  }
  if (disturbance.fault == Fault::clocks) {
    const std::uint64_t clocks = disturbance.clocks == Disturbance::Clocks::two_by_lot ? 2 : aim.clocks;
    coverage.rounds_needed = rounds_for_clocks(clocks);
    coverage.misses_clock_pairs = clocks > 2 && disturbance.rounds < coverage.rounds_needed;
  }
  return coverage;
}

}  // namespace varpulis::chaos
