#pragma once
// How much of the input the rounds of one fault have tried.
#include <vector>

#include "chaos/fault.h"

namespace varpulis::chaos {

/// Under Fault::restart an event is tried by a restart before it, so the first one does not count, and the targets
/// are the points at which a restart loses the state of an alert.
struct Coverage {
  std::uint64_t events = 0, events_tried = 0;
  std::uint64_t targets = 0, targets_tried = 0;  // events that contributed to alerts
  bool misses_clock_pairs = false;               // under Fault::clocks, some two clocks may never have differed
  std::uint64_t rounds_needed = 0;               // to try everything

  [[nodiscard]] bool is_complete() const {
    return events_tried == events && targets_tried == targets && !misses_clock_pairs;
  }
};

/// `tried`: by position, whether some round applied the fault to it.
[[nodiscard]] Coverage coverage_of(const Disturbance& disturbance, const std::vector<bool>& tried);

}  // namespace varpulis::chaos
