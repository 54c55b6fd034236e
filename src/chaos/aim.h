#pragma once
// Where faults are most likely to change an alert: the events that contributed to the alerts of the run without faults.
#include <cstdint>
#include <vector>

namespace varpulis::chaos {

/// What is known of one position of the input. 12 bytes.
struct Target {
  enum class Evidence : std::uint8_t {
    none,
    possible,  // it entered an operator that keeps state and records no provenance
    traced,    // it is the event of an alert, or part of its match or window
  };
  std::uint32_t slot = 0;           // if traced: the events of one alert have consecutive numbers
  std::uint32_t clock = 0;          // the clocks of contributing events have the lowest numbers
  std::uint16_t restart_group = 0;  // from 1, by type of alert: a restart before it loses state of such an alert
  Evidence evidence = Evidence::none;
  bool is_event = false;  // else only the clock moved
};

struct Aim {
  std::vector<Target> targets;  // by position
  std::uint64_t events = 0;
  std::uint64_t traced = 0, contributing = 0;  // events; the second includes the possible ones
  std::vector<std::uint64_t> restart_points;   // how many there are, by Target::restart_group - 1
  std::size_t match_size_max = 0;              // in events
  std::uint32_t clocks = 0, contributing_clocks = 0;

  [[nodiscard]] Target at(std::uint64_t position) const {
    return position < targets.size() ? targets[position] : Target();
  }
};

}  // namespace varpulis::chaos
