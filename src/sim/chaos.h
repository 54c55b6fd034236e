#pragma once
// A run by seed: the cluster, its programs, and what happens to them are all drawn.
#include "sim/simulation.h"

namespace varpulis::sim {

[[nodiscard]] Outcome run_by_chance(const World::Options& options, Plans& plans);

}  // namespace varpulis::sim
