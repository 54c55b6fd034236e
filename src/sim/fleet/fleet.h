#pragma once
// A large cluster, for figures: at rest, with a new program, without its leader, and when a tenth of it loses power.
#include "sim/fleet/metered.h"

namespace varpulis::sim {

struct FleetOptions {
  std::size_t workers = 1000, programs = 1'000'000;
  ProcessorTime processor_time;
  /// Gets each figure as soon as it is known.
  std::function<void(std::string_view what, double value, std::string_view unit)> note;
};

/// Gives what has not come about; empty: all has.
[[nodiscard]] std::vector<std::string> run_fleet(const FleetOptions& options);

}  // namespace varpulis::sim
